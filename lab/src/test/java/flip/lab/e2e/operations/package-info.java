/** What an operator does to a running cluster: drains, changes, new keys, reboots, upgrades and recovery. */
@NullMarked
package flip.lab.e2e.operations;

import org.jspecify.annotations.NullMarked;
