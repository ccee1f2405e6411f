package flip.systems.reconciler;

import static flip.systems.Given.at;
import static flip.systems.Given.id;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Reconciler of one server, in a world that the test describes. */
final class ReconcilerFixture {
    private static final List<Server> NOBODY = List.of(Given.server("nobody"));

    final ServerId self;
    final Reconciler reconciler;
    private final Map<Long, Run> on = new TreeMap<>();
    private final Map<ServerId, MemberStatus> members = new TreeMap<>();

    /** Notices since the last reconciliation. */
    final List<Notice> notices = new ArrayList<>();

    /** Last run that was started. */
    Run lastRun = new Run(
            0,
            "",
            "",
            Verb.DOWN,
            new ResourceAgent.Scripts("", ""),
            "",
            ImmutableSortedMap.of(),
            Duration.ZERO,
            Duration.ZERO,
            Supervision.NONE);

    /** Grace period of the last cancelled run, or the limit of the last urgent one. */
    Duration lastLimit = Duration.ZERO;

    /** Number of comparisons of server ids. Each check of a group needs a few. */
    long comparisons;

    /** Servers whose releases this one waits for. */
    ImmutableSet<ServerId> awaited = ImmutableSet.of();

    /** Whether another server may wait for the last settlement. */
    boolean settledNews;

    /** Last report of a release that is not complete. */
    ReleaseProgress progress = ReleaseProgress.NONE;

    /** Last report of this server's health. */
    ServerConditions conditions = ServerConditions.NONE;

    /** Whether a run is called like "1 JOB", and not only by its datum. */
    boolean namesSteps;

    private View view = View.NONE;
    private long known;
    private long incarnation;
    private Moment leaseUntil = Moment.NEVER;
    private boolean proposedDown;
    private Moment now = at(0);

    ReconcilerFixture(String self, ClusterSpec... leftBehind) {
        this(
                self,
                leftBehind.length == 0 ? Given.clusterSpec(NOBODY) : leftBehind[0],
                Arrays.stream(leftBehind)
                        .flatMap(each -> StartSweep.everything(id(self), each).stream())
                        .toList(),
                false);
    }

    private ReconcilerFixture(String self, ClusterSpec file, List<ConfiguredDatum> leftBehind, boolean foreign) {
        this.self = id(self);
        reconciler = new Reconciler(this.self, file, leftBehind, foreign, now);
    }

    /** Makes a server that is new, on a host that may have any configured data. */
    static ReconcilerFixture onForeignHost(String self, ClusterSpec file) {
        return new ReconcilerFixture(self, file, List.of(), true);
    }

    /** Makes a server that has nothing to sweep, has an incarnation, and has a lease for an hour. */
    static ReconcilerFixture of(String self) {
        ReconcilerFixture stage = new ReconcilerFixture(self);
        stage.reconcile();
        stage.startsIncarnation(1);
        stage.leasedUntil(at(3_600_000));
        return stage;
    }

    void startsIncarnation(long incarnation) {
        this.incarnation = incarnation;
    }

    void leasedUntil(Moment until) {
        leaseUntil = until;
    }

    void isProposedDown() {
        proposedDown = true;
    }

    void knows(long epoch) {
        known = epoch;
    }

    void says(String server, long settled) {
        members.put(id(server), Given.member(server, settled));
    }

    void says(String server, MemberStatus member) {
        members.put(id(server), member);
    }

    void installs(View installed, ClusterSpec clusterSpec) {
        installs(Given.placed(clusterSpec, installed));
        plans(clusterSpec);
    }

    /** Puts the plan of the installed view in force. */
    void plans(ClusterSpec clusterSpec) {
        reconciler.planned(now, new Plan(clusterSpec, view, self));
        validates(view.configVersion().version());
    }

    /** Reports a check of the host, which cannot serve these systems. */
    void validates(long revision, String... unusable) {
        reconciler.reported(now, new Event.Validated(revision, ImmutableSortedSet.copyOf(unusable)));
    }

    void installs(View installed) {
        view = installed;
        known = Math.max(known, installed.epoch());
        reconciler.installed(installed);
    }

    void passes(Duration time) {
        now = now.plus(time);
    }

    Moment now() {
        return now;
    }

    /** Only active run for a datum and a verb. */
    private Run running(Verb verb, String datum) {
        List<Run> runs = on.values().stream()
                .filter(run -> run.verb() == verb && subject(run).equals(datum))
                .toList();
        if (runs.size() != 1) {
            throw new AssertionError(verb + " of " + datum + " does not run once: " + on);
        }
        return runs.get(0);
    }

    private List<String> ends(Verb verb, String datum, RunOutcome runOutcome) {
        Run run = running(verb, datum);
        on.remove(run.id());
        reconciler.runEnded(now, run.id(), runOutcome);
        return reconcile();
    }

    List<String> acquires(String datum) {
        return ends(Verb.ALIVE, datum, new RunOutcome.Succeeded(Duration.ofMillis(5)));
    }

    List<String> failsToAcquire(String datum) {
        return ends(Verb.ALIVE, datum, new RunOutcome.Failed(Duration.ofMillis(5), "exit code 1"));
    }

    List<String> cannotStart(String datum) {
        return ends(Verb.ALIVE, datum, new RunOutcome.NotStarted("no such script"));
    }

    List<String> findsNoLease(String datum) {
        return ends(Verb.ALIVE, datum, new RunOutcome.Unleased(Duration.ZERO, "it is over"));
    }

    List<String> losesLeaseWhileAcquiring(String datum) {
        return ends(Verb.ALIVE, datum, new RunOutcome.Unleased(Duration.ofMillis(30), "the lease is over"));
    }

    List<String> isCancelled(String datum) {
        return ends(Verb.ALIVE, datum, new RunOutcome.Cancelled(Duration.ofMillis(5)));
    }

    List<String> releases(String datum) {
        return ends(Verb.DOWN, datum, new RunOutcome.Succeeded(Duration.ofMillis(5)));
    }

    List<String> failsToRelease(String datum) {
        return ends(Verb.DOWN, datum, new RunOutcome.Failed(Duration.ofMillis(5), "exit code 2"));
    }

    /** Reconciles, and returns one or two words for each action. Notices are kept apart. */
    List<String> reconcile() {
        notices.clear();
        List<String> words = new ArrayList<>();
        for (Action action : reconciler.reconcile(now, snapshot())) {
            switch (action) {
                case Action.Publish tell -> notices.add(tell.notice());
                case Action.ReportProgress report -> progress = report.progress();
                case Action.Await await -> awaited = await.servers();
                case Action.Report(var _, Message.FailedReleases _) -> {} // It only feeds the status of the others.
                default -> words.add(describe(action));
            }
        }
        return words;
    }

    private String describe(Action action) {
        if (action instanceof Action.Start start) {
            Run run = start.run();
            on.put(run.id(), run);
            lastRun = run;
            return run.verb().word() + " " + subject(run);
        }
        if (action instanceof Action.Cancel cancel) {
            lastLimit = cancel.grace();
            return "cancel " + subject(Objects.requireNonNull(on.get(cancel.run())));
        }
        if (action instanceof Action.Hurry hurry) {
            lastLimit = hurry.limit();
            return "hurry " + Objects.requireNonNull(on.get(hurry.run())).datum();
        }
        if (action instanceof Action.Settle settle) {
            settledNews = settle.isNews();
            return "settle " + settle.epoch();
        }
        if (action instanceof Action.Exclude exclude) {
            conditions = exclude.conditions();
            return "exclude "
                    + exclude.exclusions().stream().map(group -> group.group()).toList();
        }
        if (action instanceof Action.Defend defend) {
            return "defend " + defend.name().datum();
        }
        return "release";
    }

    /** Has a rival claim a datum. */
    List<String> hears(String rival, String datum) {
        reconciler.contested(now, new Event.Contested("ip", datum, rival), snapshot());
        return reconcile();
    }

    private MembershipSnapshot snapshot() {
        return new MembershipSnapshot(
                view,
                known,
                new Incarnation(Given.identity(self), incarnation),
                leaseUntil,
                proposedDown,
                this::members);
    }

    private ImmutableSortedMap<ServerId, MemberStatus> members() {
        return ImmutableSortedMap.copyOf(members, (one, other) -> {
            comparisons++;
            return one.compareTo(other);
        });
    }

    HoldingState state(String datum) {
        return reconciler.holdings().state(new DatumName("ip", datum));
    }

    private String subject(Run run) {
        return run.datum() + (namesSteps ? " " + run.resourceAgent().step() : "");
    }
}
