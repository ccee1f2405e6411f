package flip.lab.sim;

import com.google.common.collect.Maps;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.lab.sim.SimAlerts.Mail;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Verdict;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Faults that last although their symptoms keep changing. Each is one incident, so every server must send one alert for
 * it: neither none, because no symptom lasts, nor one for each symptom (I23). The cluster must be healthy and silent
 * before, and the caller repairs it afterwards.
 */
final class RestlessFaults {
    private static final Duration DEAD_TIME = Duration.ofSeconds(20);
    private static final Duration RUN_TIME = Duration.ofSeconds(5);

    /** How long a fault lasts, unless the rate limit still holds an alert back by then. */
    private static final Duration LENGTH = Duration.ofMinutes(3);

    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(500);

    private final Cluster cluster;
    private final StatusMonitor monitor;
    private final List<SimHost> members;
    private final Duration start;
    private final Map<SimHost, Long> conflictsAtStart;

    RestlessFaults(Cluster cluster, StatusMonitor monitor, List<SimHost> members) {
        this.cluster = cluster;
        this.monitor = monitor;
        this.members = members;
        start = cluster.elapsed();
        conflictsAtStart = Maps.toMap(members, RestlessFaults::conflicts);
    }

    private static long conflicts(SimHost host) {
        return host.status().orElseThrow().contested();
    }

    /** Lets the service of a system die and return on these servers, again and again. It runs at the end. */
    void flapService(SystemSpec spec, List<SimHost> hosts) {
        List<HealthCheck> checks =
                spec.supervision().health().stream().filter(it -> !it.role()).toList();
        repeatUntilMailed(() -> {
            hosts.forEach(host -> checks.forEach(it -> host.health().kill(spec.name(), it)));
            cluster.run(DEAD_TIME);
            hosts.forEach(host -> checks.forEach(it -> host.health().recover(spec.name(), it)));
            cluster.run(RUN_TIME);
        });
        // The first failover is mailed at once, when nobody can know yet that the service will flap.
        requireAtMostOne(it -> it.movedSystems().isEmpty());
        requireAtMostOne(it -> !it.movedSystems().isEmpty());
    }

    /** Lets a datum fail on its owner, and its {@code alive} fail on every server from then on. */
    void breakAliveEverywhere(DatumName datum) {
        cluster.hosts().forEach(it -> it.scripts().breakAlive(datum));
        for (Hold hold : List.copyOf(cluster.holds().of(datum))) {
            cluster.host(hold.server()).deliver(new Event.Failed(datum.system(), datum.datum(), hold.step(), "broken"));
        }
        Set<ServerId> alarmed = new TreeSet<>();
        repeatUntilMailed(() -> {
            cluster.run(SAMPLE_PERIOD);
            for (SimHost host : members) {
                Diagnosis said = monitor.diagnosis(host).orElseThrow();
                if (said.verdict() == Verdict.CRITICAL) {
                    alarmed.add(host.id());
                } else if (alarmed.contains(host.id())) {
                    throw new Violation(
                            "I22",
                            "%s still runs nowhere, but %s no longer says critical: %s"
                                    .formatted(datum, host.id(), StatusMonitor.describe(said)));
                }
            }
        });
        requireAtMostOne(it -> true);
    }

    /** Requires that no server has sent more than one mail, which is its all-clear, since that moment. */
    void requireOnlyAllClearSince(Duration moment) {
        requireAtMostOne(it -> it.writtenAt().compareTo(moment) > 0);
    }

    private void repeatUntilMailed(Runnable round) {
        Duration end = start.plus(LENGTH);
        while (cluster.elapsed().compareTo(end) < 0) {
            round.run();
        }
        for (SimHost host : members) {
            while (mailsOf(host, it -> true).isEmpty()) {
                if (cluster.elapsed().compareTo(monitor.mailbox().deadline(host.id(), end)) > 0) {
                    throw new Violation("I23", host.id() + " has not mailed a fault that keeps coming back");
                }
                round.run();
            }
        }
    }

    private void requireAtMostOne(Predicate<Mail> which) {
        for (SimHost host : members) {
            List<Mail> mails = mailsOf(host, which);
            // The segment may deliver a former owner's announcement seconds late. That conflict is a second incident.
            if (mails.size() > 1 && Objects.equals(conflictsAtStart.get(host), conflicts(host))) {
                throw new Violation("I23", "one incident has caused " + mails.size() + " mails: " + mails);
            }
        }
    }

    private List<Mail> mailsOf(SimHost host, Predicate<Mail> which) {
        return monitor.mailbox().delivered().stream()
                .filter(it -> it.sender().equals(host.id()) && it.writtenAt().compareTo(start) > 0)
                .filter(which)
                .toList();
    }
}
