package flip.lab.check;

import flip.membership.protocol.Round;
import flip.membership.protocol.View;
import java.util.Optional;

/**
 * View at the moment when it is chosen: the disks of a quorum have it.
 *
 * @param round round in which it is chosen
 * @param view the view
 * @param before chosen view of the epoch before; empty for the first
 * @param anew whether no earlier round chose a view of this epoch
 */
public record ChosenView(Round round, View view, Optional<View> before, boolean anew) {}
