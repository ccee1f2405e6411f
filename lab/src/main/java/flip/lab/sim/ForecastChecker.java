package flip.lab.sim;

import com.google.common.collect.ImmutableSet;
import flip.lab.check.Hold;
import flip.lab.check.KnownMisforecast;
import flip.lab.check.Violation;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Order;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.RollingDrain;
import flip.systems.forecast.Forecast;
import flip.systems.forecast.Forecaster;
import flip.systems.forecast.Observations;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Checks I27: asks one server of a calm cluster for the forecast of a crash or an order, carries that out, waits until
 * the cluster is calm again, and compares the forecast with what the simulated hosts really hold and serve.
 */
final class ForecastChecker {
    /** Longer than flap damping and the failover rate limit, which end by themselves and then move data. */
    private static final Duration CALM_TIMEOUT = Duration.ofMinutes(20);

    /** The documented time after which the drain for a reboot ends by itself. */
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration LOOK = Duration.ofSeconds(1);

    private final Cluster cluster;
    private final MisforecastExcuses excuses;
    private final Set<KnownMisforecast> excused = EnumSet.noneOf(KnownMisforecast.class);
    private long count;

    ForecastChecker(Cluster cluster) {
        this.cluster = cluster;
        excuses = new MisforecastExcuses(cluster);
    }

    MisforecastExcuses excuses() {
        return excuses;
    }

    /** The known mistakes that forecasts have really made. */
    Set<KnownMisforecast> excused() {
        return excused;
    }

    /** Number of outcomes that were compared. */
    long count() {
        return count;
    }

    /** Crashes these servers, and judges what a host has predicted for that. */
    void crash(SimHost asked, Set<ServerId> victims) {
        Optional<Forecast> forecast = forecaster(asked).map(it -> it.ifFailed(victims));
        judge(
                asked,
                "the crash of " + victims,
                forecast,
                excuses.forCrash(asked.id(), victims),
                () -> victims.forEach(cluster::turnOff));
    }

    /** Gives an order on a host, and judges its dry run. Returns false if the order is refused. */
    boolean order(SimHost host, String words, UnaryOperator<DocumentDraft> change) {
        Optional<Forecast> forecast = dryRun(host, change);
        if (forecast.isPresent()) {
            excuses.orderComes();
            judge(
                    host,
                    words,
                    forecast,
                    excuses.forAnyQuestion(host.id()),
                    () -> cluster.proposer().propose(host, change));
        }
        return forecast.isPresent();
    }

    /** Drains a server one group at a time, as {@code flip drain} does, whose dry run takes no such steps. */
    boolean drainInSteps(SimHost host, ServerId server) {
        Order.Metadata note = new Order.Metadata("operator", cluster.elapsed().toMillis(), 0, "");
        List<String> servers = List.of(server.value());
        UnaryOperator<DocumentDraft> drain =
                draft -> RollingDrain.withoutSteps(draft, servers).add(Order.drain(server.value(), note));
        Optional<Forecast> forecast = dryRun(host, drain);
        if (forecast.isPresent()) {
            excuses.orderComes();
            judge(host, "the drain of " + server + " in steps", forecast, excuses.forAnyQuestion(host.id()), () -> {
                for (int left = Order.MAX_ORDERS; left > 0; left--) {
                    List<DataGroupName> groups = RollingDrain.remaining(
                            cluster.proposer().inForce(host).orElseThrow(),
                            servers,
                            dryRun(host, drain).stream()
                                    .flatMap(it -> it.moves().stream())
                                    .toList());
                    if (groups.isEmpty()) {
                        break;
                    }
                    DataGroupName next = groups.get(0);
                    Order step = new Order(Order.Kind.DRAIN_STEP, server.value(), next.system(), next.group(), note);
                    cluster.proposer().propose(host, draft -> draft.add(step));
                    cluster.run(cluster.longestBinding().multipliedBy(2));
                }
                cluster.proposer().propose(host, drain);
            });
        }
        return forecast.isPresent();
    }

    private Optional<Forecaster> forecaster(SimHost host) {
        return cluster.proposer()
                .inForce(host)
                .flatMap(document -> host.status()
                        .map(it -> new Forecaster(
                                document,
                                it.view(),
                                Observations.of(it, document.configuration().timing(), List.of()))));
    }

    private Optional<Forecast> dryRun(SimHost host, UnaryOperator<DocumentDraft> change) {
        if (host.status()
                .filter(it -> it.leased() && it.reachedVoters() >= it.quorum())
                .isEmpty()) {
            return Optional.empty();
        }
        try {
            return forecaster(host).map(forecaster -> {
                DocumentDraft draft = change.apply(new DocumentDraft(forecaster.document(), forecaster.view()));
                return forecaster.ifAgreed(draft, draft.build(host.id().value(), ""));
            });
        } catch (RefusedChangeException refusal) {
            return Optional.empty();
        }
    }

    /** Carries out the action, and compares. {@code known} has the systems whose forecast may be wrong. */
    private void judge(
            SimHost asked,
            String words,
            Optional<Forecast> forecast,
            Map<String, KnownMisforecast> known,
            Runnable action) {
        log(asked.id() + " is asked about " + words + ": " + forecast);
        Map<DatumName, Set<ServerId>> before = holders();
        Optional<Duration> expiry =
                rebootTurn().map(it -> Duration.ofMillis(it.note().atMillis()).plus(REBOOT_TIMEOUT));
        action.run();
        awaitCalm();
        if (expiry.filter(it -> it.compareTo(cluster.elapsed()) <= 0).isPresent()
                && rebootTurn().isEmpty()) {
            return; // The drain for a reboot that never came has ended meanwhile, which is a second event.
        }
        Map<DatumName, Set<ServerId>> after = holders();
        forecast.ifPresent(it -> it.data().forEach((datum, outcome) -> {
            Set<ServerId> from = before.getOrDefault(datum, ImmutableSet.of());
            Set<ServerId> to = after.getOrDefault(datum, ImmutableSet.of());
            boolean isServed = to.stream().anyMatch(server -> serves(server, datum));
            count++;
            if (!from.equals(ImmutableSet.copyOf(outcome.from()))
                    || !to.equals(ImmutableSet.copyOf(outcome.to()))
                    || isServed != (outcome.service() == Forecast.Service.SERVED)) {
                KnownMisforecast excuse = known.get(datum.system());
                if (excuse != null) {
                    log("the forecast for " + datum + " is wrong, which is the known mistake " + excuse);
                    excused.add(excuse);
                    return;
                }
                throw new Violation(
                        "I27",
                        "for %s, %s has predicted %s of %s, but that went from %s to %s, and is %s"
                                .formatted(
                                        words,
                                        asked.id(),
                                        outcome,
                                        datum,
                                        from,
                                        to,
                                        isServed ? "served" : "not served"));
            }
        }));
    }

    private Optional<Order> rebootTurn() {
        return cluster.checks()
                .chosenViews()
                .highest()
                .flatMap(it -> cluster.document(it.configVersion()).revision().reboot());
    }

    private boolean serves(ServerId server, DatumName datum) {
        SystemSpec spec = cluster.system(datum.system()).orElseThrow();
        SimHealthChecks health = cluster.host(server).health();
        return !health.isOutOfService(spec)
                && spec.supervision().health().stream()
                        .filter(HealthCheck::role)
                        .noneMatch(it -> health.fails(spec.name(), it));
    }

    private Map<DatumName, Set<ServerId>> holders() {
        Map<DatumName, Set<ServerId>> holders = new TreeMap<>();
        for (Hold hold : cluster.holds().all()) {
            holders.computeIfAbsent(hold.datum(), it -> new TreeSet<>()).add(hold.server());
        }
        return holders;
    }

    /** Runs until nothing has changed for longer than a failover takes, and no server waits for a timer. */
    void awaitCalm() {
        Duration quiet = cluster.longestBinding()
                .multipliedBy(8)
                .plus(cluster.simConfig().timing().mature())
                .plus(cluster.longestOwnGuard())
                .plusSeconds(10);
        Duration deadline = cluster.elapsed().plus(CALM_TIMEOUT);
        Duration calmAt = cluster.elapsed().plus(quiet);
        List<Object> last = state();
        while (cluster.elapsed().compareTo(calmAt) < 0) {
            cluster.run(LOOK);
            List<Object> present = state();
            if (!present.equals(last) || cluster.hosts().stream().anyMatch(this::waitsForTimer)) {
                calmAt = cluster.elapsed().plus(quiet);
            }
            last = present;
            if (cluster.elapsed().compareTo(deadline) > 0) {
                throw new Violation("I8", "the cluster does not come to rest: " + present);
            }
        }
    }

    private List<Object> state() {
        return List.of(
                holders(),
                cluster.hosts().stream()
                        .map(host -> host.status().map(it -> it.view().epoch()))
                        .toList());
    }

    /** Without a quorum, the view says for ever that a server waits. */
    private boolean waitsForTimer(SimHost host) {
        return host.status()
                .filter(it -> it.reachedVoters() >= it.quorum())
                .filter(it -> it.view().conditionsOf(host.id()).health().values().stream()
                        .anyMatch(health -> (!health.ready() && !health.now().isFailed())
                                || !health.now().equals(health.next())
                                || health.has(HealthCondition.Flag.HOLD_DOWN)
                                || health.has(HealthCondition.Flag.WORSENED)))
                .isPresent();
    }

    void log(String words) {
        cluster.simulation().trace().log(cluster.simulation().nowNanos(), "!", () -> words);
    }
}
