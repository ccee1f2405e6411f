package flip.agent.runtime;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import flip.agent.config.ConfigDifferences;
import flip.membership.Notice;
import flip.membership.protocol.Change;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Round;
import flip.membership.protocol.View;
import flip.membership.protocol.Vote;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a log line for each notice that an operator wants to see. */
final class NoticeLogger {
    private static final ImmutableMap<Class<?>, String> LOGGERS =
            ImmutableMap.of(
                    Notice.IncarnationStarted.class,
                    "flip.incarnations",
                    Notice.Voted.class,
                    "flip.votes",
                    Notice.Chosen.class,
                    "flip.votes",
                    Notice.FitnessAgreed.class,
                    "flip.health",
                    Notice.Revised.class,
                    "flip.orders",
                    Notice.Assigned.class,
                    "flip.moves",
                    Notice.ScriptRan.class,
                    "flip.scripts");

    private final Map<ConfigVersion, CompletableFuture<Notice.ProposalEnded>> expected =
            new HashMap<>();
    private String lastVote = "";
    private View lastView = View.NONE;

    /** Names who waits for the end of a proposal. */
    void expect(ConfigVersion proposed, CompletableFuture<Notice.ProposalEnded> ended) {
        expected.values().removeIf(CompletableFuture::isDone);
        expected.put(proposed, ended);
    }

    void log(Notice notice) {
        if (notice instanceof Notice.ProposalEnded ended) {
            Optional.ofNullable(expected.remove(ended.proposed()))
                    .ifPresent(it -> it.complete(ended));
            return; // The operator is told, and the log has each revision that comes into force.
        }
        Logger log = LoggerFactory.getLogger(LOGGERS.getOrDefault(notice.getClass(), "flip.node"));
        if (notice.isWarning()) {
            log.warn("{}", sentence(notice));
        } else if (isRoutine(notice)) {
            log.debug("{}", sentence(notice));
        } else {
            log.info("{}", sentence(notice));
        }
    }

    /**
     * Sentence for a notice. Votes and changes get shorter words than their records have. For
     * configurations that differ it names the keys.
     */
    static String sentence(Notice notice) {
        if (notice instanceof Notice.ConfigDiffers differs) {
            return differs.sentence(ConfigDifferences.between(differs.text(), differs.otherText()));
        }
        if (notice instanceof Notice.Voted voted) {
            return "vote " + word(voted.vote()) + ": " + words(voted.change()) + in(voted.round());
        }
        if (notice instanceof Notice.Chosen chosen && !chosen.changes().isEmpty()) {
            return "view "
                    + chosen.view().epoch()
                    + " is chosen: "
                    + chosen.changes().stream().map(NoticeLogger::words).collect(joining(", "))
                    + in(chosen.round());
        }
        return notice.sentence();
    }

    private static String in(Round round) {
        return ", round " + round.ballot();
    }

    private static String word(Vote vote) {
        if (vote instanceof Vote.NotYet later) {
            return "not yet (" + later.reason() + ", in " + later.in().toMillis() + " ms)";
        }
        if (vote instanceof Vote.Opposed opposed) {
            return "no (" + opposed.reason() + ")";
        }
        return "yes";
    }

    private static String words(Change change) {
        if (change instanceof Change.Up up) {
            return up.server() + " comes up with incarnation " + up.incarnation().number();
        }
        if (change instanceof Change.Down down) {
            return down.server()
                    + " goes down, its incarnation "
                    + down.incarnation().number()
                    + " is over";
        }
        if (change instanceof Change.Leaving leaving) {
            return leaving.server() + " is leaving, and hands over what it has released";
        }
        if (change instanceof Change.Out out) {
            return out.server() + " leaves, before incarnation " + out.incarnation().number();
        }
        if (change instanceof Change.Admit admit) {
            return admit.server()
                    + (admit.identity() == admit.formerIdentity()
                            ? " becomes a voter"
                            : admit.formerIdentity() == 0
                                    ? " comes in"
                                    : " comes in with another data_dir");
        }
        if (change instanceof Change.Configure configure) {
            return "revision " + configure.configVersion().version() + " comes into force";
        }
        if (change instanceof Change.Form) {
            return "the cluster is formed";
        }
        if (change instanceof Change.SetConditions set) {
            return words(set);
        }
        if (change instanceof Change.Exclude exclude) {
            return group(exclude.exclusion()) + " is not given to " + exclude.exclusion().server();
        }
        if (change instanceof Change.Include include) {
            return group(include.exclusion())
                    + " is given to "
                    + include.exclusion().server()
                    + " again";
        }
        return change.toString();
    }

    private static String words(Change.SetConditions set) {
        List<String> unfit = unfitSystems(set);
        return set.server()
                + (unfit.isEmpty()
                        ? " reports other conditions"
                        : " is unfit for " + ConfigDifferences.sentence(unfit));
    }

    private static String group(Exclusion exclusion) {
        return exclusion.system() + "/" + exclusion.group();
    }

    private static List<String> unfitSystems(Change.SetConditions set) {
        return List.copyOf(
                Maps.filterValues(set.conditions().health(), it -> it.fitness() == Fitness.UNFIT)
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
            boolean again =
                    installed.view().serverStates().equals(lastView.serverStates())
                            && (!installed.view().exclusions().equals(lastView.exclusions())
                                    || !installed
                                            .view()
                                            .conditions()
                                            .equals(lastView.conditions()));
            lastView = installed.view();
            return again;
        }
        if (notice instanceof Notice.Chosen chosen) {
            return !chosen.changes().isEmpty()
                    && chosen.changes().stream().allMatch(it -> it instanceof Change.SetConditions);
        }
        return notice instanceof Notice.Accepted;
    }

    /** Of all votes on conditions, only one on a new "unfit" is worth a line. */
    private boolean isBookkeeping(Change change) {
        return change instanceof Change.SetConditions set
                && unfitSystems(set).stream()
                        .allMatch(it -> lastView.fitness(set.server(), it) == Fitness.UNFIT);
    }
}
