package flip.lab.check;

import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;

/** I11: an incarnation that was down or out in a chosen view is never up in a later one. */
final class NoRevival implements Invariant {
    private final EndedIncarnations ended = new EndedIncarnations();

    @Override
    public void chosen(ChosenView choice) {
        if (!choice.anew()) {
            return;
        }
        View view = choice.view();
        view.serverStates().forEach((server, serverState) -> {
            if (serverState.state() == ServerState.State.UP
                    && ended.isOver(view.clusterId(), server, serverState.incarnation())) {
                throw new Violation("I11", server + " lives again: " + serverState);
            }
        });
        ended.chosen(view, choice.before().orElse(View.NONE).serverStates());
    }
}
