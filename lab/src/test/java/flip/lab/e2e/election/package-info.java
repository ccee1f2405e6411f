/** Elections for the programs of users, through the command and the clients. */
@NullMarked
package flip.lab.e2e.election;

import org.jspecify.annotations.NullMarked;
