/** Systems, their data and their tools, as configured, and the agreed document that has them. */
@NullMarked
package flip.systems.catalog;

import org.jspecify.annotations.NullMarked;
