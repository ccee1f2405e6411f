/** The launcher, the packages, the systemd unit and the Ansible role. */
@NullMarked
package flip.lab.e2e.install;

import org.jspecify.annotations.NullMarked;
