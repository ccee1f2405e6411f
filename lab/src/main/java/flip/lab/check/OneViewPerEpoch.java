package flip.lab.check;

import flip.membership.Notice;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.LinkedHashMap;
import java.util.Map;

/** I1: two servers never act on different views of one epoch. No server acts on a view that was not chosen. */
final class OneViewPerEpoch implements Invariant {
    private record Place(long clusterId, long epoch) {}

    private final ChosenViews chosenViews;
    private final Map<Place, View> actedOn = new LinkedHashMap<>();
    private boolean mustBeChosen = true;

    OneViewPerEpoch(ChosenViews chosenViews) {
        this.chosenViews = chosenViews;
    }

    /**
     * Switches off the check that the disks of a quorum have each view. Views are then only compared with each other.
     */
    void onlyCompared() {
        mustBeChosen = false;
    }

    @Override
    public void onNotice(ServerId server, Notice notice) {
        if (notice instanceof Notice.Installed installed && installed.view().isFormed()) {
            View view = installed.view();
            View other = actedOn.putIfAbsent(new Place(view.clusterId(), view.epoch()), view);
            if (other != null && !other.equals(view)) {
                throw new Violation("I1", server + " acts on " + view + ", another server on " + other);
            }
            if (mustBeChosen) {
                requireChosen(server, view);
            }
        }
    }

    private void requireChosen(ServerId server, View view) {
        View chosen = chosenViews
                .chosen(view.clusterId(), view.epoch())
                .orElseThrow(() -> new Violation("I1", server + " acts on a view that was never chosen: " + view));
        if (!chosen.equals(view)) {
            throw new Violation("I1", server + " acts on " + view + ", but chosen was " + chosen);
        }
    }
}
