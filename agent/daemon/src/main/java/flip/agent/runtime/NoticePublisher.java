package flip.agent.runtime;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import flip.agent.api.EventCode;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.telemetry.Events;
import flip.membership.Notice;
import flip.membership.protocol.Change;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.protocol.Vote;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the notices of the node as events. Only on the event loop. */
final class NoticePublisher {
    private static final Logger log = LoggerFactory.getLogger(NoticePublisher.class);

    static {
        // Java links a pattern switch at its first use, which takes milliseconds. On a server that has joined a running
        // cluster, the first vote that is worth a line may be the one of a failover.
        word(new Vote.Agreed());
        words(new Change.Form(View.NONE.configVersion()));
    }

    private String lastVote = "";
    private View lastView = View.NONE;

    void publish(Notice notice) {
        View before = lastView;
        if (isRoutine(notice)) {
            log.atDebug().log(() -> sentence(notice));
        } else if (notice instanceof Notice.ScriptRan run) {
            Events.scriptRan(run);
        } else {
            event(notice).publish("{}", sentence(notice));
        }
        // The first view may be an old one from the disk.
        if (notice instanceof Notice.Installed installed && before.isFormed()) {
            installed.view().serverStates().forEach((id, state) -> publishChange(before, id, state));
        }
    }

    private static void publishChange(View before, ServerId id, ServerState after) {
        if (after.state() == ServerState.State.UP && !before.isUp(id, after.incarnation())) {
            Events.of(EventCode.SERVER_UP).with("server", id).publish("{} is up", id);
        } else if (after.state() == ServerState.State.DOWN && before.isUp(id)) {
            Events.of(EventCode.SERVER_DOWN).with("server", id).publish("{} was declared down", id);
        } else if (after.state() == ServerState.State.OUT && before.isUp(id)) {
            Events.of(EventCode.SERVER_LEFT).with("server", id).publish("{} has left the cluster", id);
        }
    }

    private static Events.Builder event(Notice notice) {
        return switch (notice) {
            case Notice.Generic told -> {
                Events.Builder event = Events.of(EventCode.valueOf(told.code().name()));
                told.fields().forEach(event::with);
                yield event;
            }
            case Notice.Assigned assigned ->
                Events.of(assigned.to().isEmpty() ? EventCode.UNASSIGNED : EventCode.ASSIGNED)
                        .with("system", assigned.system())
                        .with("group", assigned.groups().get(0))
                        .with("count", assigned.groups().size())
                        .with("from", Joiner.on(' ').join(assigned.from()))
                        .with("to", Joiner.on(' ').join(assigned.to()));
            case Notice.Suspected suspected ->
                Events.of(EventCode.SERVER_SUSPECTED)
                        .with("server", suspected.server())
                        .with("silent_ms", suspected.silent().toMillis());
            case Notice.Stalled stalled ->
                Events.of(EventCode.PROCESS_PAUSED)
                        .with("paused_ms", stalled.length().toMillis());
            case Notice.Voted voted ->
                Events.of(EventCode.VOTED)
                        .with("vote", voted.vote() instanceof Vote.Agreed ? "yes" : "no")
                        .with("round", voted.round().ballot());
            case Notice.Chosen chosen ->
                Events.of(EventCode.VIEW_CHOSEN)
                        .with("epoch", chosen.view().epoch())
                        .with("round", chosen.round().ballot());
            case Notice.Installed installed ->
                Events.of(EventCode.VIEW_INSTALLED)
                        .with("epoch", installed.view().epoch());
            case Notice.IncarnationStarted started ->
                Events.of(EventCode.INCARNATION_STARTED).with("incarnation", started.incarnation());
            case Notice.ConfigDiffers differs ->
                Events.of(EventCode.CONFIG_DIFFERS)
                        .with("server", differs.other())
                        .with("version", differs.version());
            case Notice.Revised revised ->
                Events.of(revised.isPaused() ? EventCode.CLUSTER_PAUSED : EventCode.CONFIG_CHANGED)
                        .with("revision", revised.revision());
            // The first two are routine, and the others are published or taken elsewhere.
            case Notice.Accepted _,
                    Notice.ProposalEnded _,
                    Notice.ScriptRan _,
                    Notice.ContactsHeard _,
                    Notice.ReportHeard _ -> throw new AssertionError("no event for " + notice);
        };
    }

    /**
     * Sentence for a notice. Votes and changes get shorter words than their records have. For configurations that
     * differ it names the keys.
     */
    static String sentence(Notice notice) {
        if (notice instanceof Notice.ConfigDiffers differs) {
            String keys = ConfigDifferences.between(differs.text(), differs.otherText());
            return keys.isEmpty() ? differs.sentenceForEqualFiles() : differs.sentence(keys);
        }
        if (notice instanceof Notice.Voted voted) {
            return "vote " + word(voted.vote()) + ": " + words(voted.change()) + in(voted.round());
        }
        if (notice instanceof Notice.Chosen chosen && !chosen.changes().isEmpty()) {
            return "view "
                    + chosen.view().epoch()
                    + " is chosen: "
                    + chosen.changes().stream().map(NoticePublisher::words).collect(joining(", "))
                    + in(chosen.round());
        }
        return notice.sentence();
    }

    private static String in(Round round) {
        return ", round " + round.ballot();
    }

    private static String word(Vote vote) {
        return switch (vote) {
            case Vote.NotYet later ->
                "not yet (" + later.reason() + ", in " + later.in().toMillis() + " ms)";
            case Vote.Opposed opposed -> "no (" + opposed.reason() + ")";
            case Vote.Agreed _ -> "yes";
        };
    }

    private static String words(Change change) {
        return switch (change) {
            case Change.Up up ->
                up.server() + " comes up with incarnation " + up.incarnation().number();
            case Change.Down down ->
                down.server()
                        + " goes down, its incarnation "
                        + down.incarnation().number()
                        + " is over";
            case Change.Leaving leaving -> leaving.server() + " is leaving, and hands over what it has released";
            case Change.Out out ->
                out.server() + " leaves, before incarnation "
                        + out.incarnation().number();
            case Change.Admit admit ->
                admit.server()
                        + (admit.identity() == admit.formerIdentity()
                                ? " becomes a voter"
                                : admit.formerIdentity() == 0 ? " comes in" : " comes in with another data_dir");
            case Change.Configure configure ->
                "revision " + configure.configVersion().version() + " takes effect";
            case Change.Renew _ -> "either server may ask the witness again";
            case Change.Form _ -> "the cluster is formed";
            case Change.SetConditions set -> words(set);
            case Change.Exclude exclude ->
                group(exclude.exclusion()) + " is not given to "
                        + exclude.exclusion().server();
            case Change.Include include ->
                group(include.exclusion())
                        + " is given to "
                        + include.exclusion().server()
                        + " again";
        };
    }

    private static String words(Change.SetConditions set) {
        List<String> unfit = unfitSystems(set);
        return set.server()
                + (unfit.isEmpty()
                        ? " reports other conditions"
                        : " is unhealthy for " + ConfigDifferences.sentence(unfit));
    }

    private static String group(Exclusion exclusion) {
        // The group of a singleton has the name of its system.
        return exclusion.group().equals(exclusion.system())
                ? exclusion.system()
                : exclusion.system() + "/" + exclusion.group();
    }

    private static List<String> unfitSystems(Change.SetConditions set) {
        return List.copyOf(Maps.filterValues(set.conditions().health(), it -> it.fitness() == Fitness.UNFIT)
                .keySet());
    }

    /** Tells whether a notice is only a step towards a more important line, or repeats a vote. */
    private boolean isRoutine(Notice notice) {
        if (notice instanceof Notice.Voted voted) {
            String vote = voted.change() + " " + voted.vote();
            boolean again = vote.equals(lastVote);
            lastVote = vote;
            return again || isBookkeeping(voted.change()) || voted.vote() instanceof Vote.NotYet;
        }
        if (notice instanceof Notice.Installed installed) {
            boolean again = installed.view().serverStates().equals(lastView.serverStates())
                    && (!installed.view().exclusions().equals(lastView.exclusions())
                            || !installed.view().conditions().equals(lastView.conditions()));
            lastView = installed.view();
            return again;
        }
        if (notice instanceof Notice.Chosen chosen) {
            return !chosen.changes().isEmpty()
                    && chosen.changes().stream().allMatch(it -> it instanceof Change.SetConditions);
        }
        return notice instanceof Notice.Accepted || notice instanceof Notice.ProposalEnded;
    }

    /** Returns whether a change sets conditions, and makes no server unfit. These are too frequent for the log. */
    private boolean isBookkeeping(Change change) {
        return change instanceof Change.SetConditions set
                && unfitSystems(set).stream().allMatch(it -> lastView.fitness(set.server(), it) == Fitness.UNFIT);
    }
}
