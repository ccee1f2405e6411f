/** Clusters that {@code flip import} has made from the files of keepalived and vippy. */
@NullMarked
package flip.lab.e2e.migration;

import org.jspecify.annotations.NullMarked;
