package flip.agent.api;

import com.google.common.collect.Lists;
import flip.agent.os.ShellQuoting;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.forecast.Forecast;
import flip.systems.forecast.Forecaster;
import flip.systems.forecast.Observations;
import flip.systems.placement.Candidates;
import flip.systems.placement.LastOwners;
import flip.systems.placement.Leadership;
import flip.systems.placement.Obstacles;
import flip.systems.placement.Placement;
import flip.systems.placement.Primaries;
import flip.systems.status.TakeoverWait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Answer to {@code GET /v1/explain}: why a datum belongs where it does, by the last agreement.
 *
 * @param owners servers that should hold it
 * @param reason one sentence
 * @param servers all servers, in the order in which they would get it
 * @param wouldMove a sentence for each thing that would move it
 */
public record Explanation(
        String system,
        String datum,
        List<String> owners,
        String reason,
        List<Candidate> servers,
        List<String> wouldMove) {
    /**
     * One server.
     *
     * @param role moved here, preferred, home, stand-in, copy, leader, primary, standby, unknown, or none
     * @param obstacle why it cannot have the datum, or comes after others; empty if there is none
     */
    public record Candidate(String server, String role, String obstacle) {}

    /**
     * Explains a datum, or a group by its name. The system may be empty.
     *
     * @throws BadRequestException when there is no such system or datum
     */
    public static Explanation of(Forecaster forecaster, ElectionReport elections, String system, String datum) {
        ClusterSpec clusterSpec = forecaster.document();
        View view = forecaster.view();
        if (datum.isEmpty()) {
            throw BadRequestException.missing("datum");
        }
        Selection selection = Selection.of(clusterSpec, system, datum);
        SystemSpec spec = selection.spec();
        DataGroup group = selection.groups().get(0);
        List<ServerId> owners = Objects.requireNonNull(Placement.of(spec, view).get(group.name()));
        String name = spec.groupOf(datum).isEmpty() && datum.startsWith(spec.name() + "/")
                ? datum.substring(spec.name().length() + 1)
                : datum;
        return new Writer(
                        forecaster,
                        clusterSpec,
                        view,
                        elections,
                        spec,
                        group,
                        Placement.candidates(spec, group),
                        owners,
                        Obstacles.conditions(spec, view))
                .explanation(name.equals(group.name()) ? selection.datum() : name);
    }

    /** Says why the path that a system follows can get no leader now; empty if it can, or has one. */
    public static Optional<String> whyNoLeader(SystemSpec spec, View view, ElectionReport elections) {
        return spec.supervision()
                .ownership()
                .follow()
                .filter(path ->
                        view.conditions().keySet().stream().allMatch(it -> Leadership.lacksLock(spec, view, it)))
                .flatMap(path -> obstacle(path, elections).map(it -> "it follows " + path + ", " + it));
    }

    private static Optional<String> obstacle(String path, ElectionReport elections) {
        return elections
                .lock(path)
                .map(lock -> lock.held()
                        ? "whose lock is on %s, where no leader is confirmed".formatted(lock.server())
                        : "whose lock is reserved for %d s for its leader on %s"
                                .formatted(seconds(lock.reservedMs()), lock.server()))
                .or(() -> Optional.of(unknownPermits(elections)).filter(it -> elections.unknownPermitsMs() > 0));
    }

    /** A clause for after a path, while the cluster waits for permits that it cannot know. */
    public static String unknownPermits(ElectionReport elections) {
        return "which gets no new leader for %d s, because earlier permits may still be valid"
                .formatted(seconds(elections.unknownPermitsMs()));
    }

    private static long seconds(long millis) {
        return (millis + 999) / 1000;
    }

    private record Writer(
            Forecaster forecaster,
            ClusterSpec clusterSpec,
            View view,
            ElectionReport elections,
            SystemSpec spec,
            DataGroup group,
            List<ServerId> order,
            List<ServerId> owners,
            Map<ServerId, HealthCondition> conditions) {
        Explanation explanation(String datum) {
            List<Candidate> servers = new ArrayList<>();
            order.forEach(it -> servers.add(new Candidate(it.value(), role(it), obstacle(it))));
            clusterSpec.configuration().roster().ids().stream()
                    .filter(it -> !order.contains(it))
                    .forEach(
                            it -> servers.add(new Candidate(it.value(), "none", "does not run system " + spec.name())));
            return new Explanation(
                    spec.name(), datum, Lists.transform(owners, ServerId::value), reason(), servers, wouldMove());
        }

        private boolean isReplicated() {
            return spec.kind() == SystemSpec.Kind.REPLICATE;
        }

        private String role(ServerId server) {
            if (spec.hasRoleCheck()) {
                // The database of a server whose agent is gone may still run as a primary.
                if (!view.isUp(server)) {
                    return "unknown";
                }
                return Primaries.lacksRole(spec, view, server) ? "standby" : "primary";
            }
            if (isReplicated()) {
                return "copy";
            }
            if (spec.isFollower()) {
                return Leadership.lacksLock(spec, view, server) ? "standby" : "leader";
            }
            if (group.movedTo().filter(server::equals).isPresent()) {
                return "moved here";
            }
            if (group.preferred().contains(server)) {
                return "preferred";
            }
            return server.equals(home()) ? "home" : "stand-in";
        }

        private ServerId home() {
            return group.preferenceList().isEmpty()
                    ? order.get(0)
                    : group.preferenceList().get(0);
        }

        private String obstacle(ServerId server) {
            Optional<Order> drain = group.blockingOrder(server);
            if (drain.isPresent() && group.isDisabled()) {
                return "ruled out by `flip disable`";
            }
            if (drain.isPresent()) {
                return drain.get().predicate(List.of(spec)) + ConfigReport.circumstances(drain.get());
            }
            HealthCondition health = conditions.getOrDefault(server, HealthCondition.FIT);
            String reason = health.isWaiting() && owners.contains(server) ? "" : health.fullReason();
            String detail = reason.isEmpty() ? "" : ": " + reason;
            return Obstacles.of(spec, view, server, group)
                    .or(() -> Optional.of(
                                    health.isWaiting() ? "waiting for the failback" : "possibly becoming unhealthy")
                            .filter(it -> !detail.isEmpty()))
                    .map(it -> it + detail + staleNote(server, health))
                    .or(() -> takeoverWait(server))
                    .orElse("");
        }

        /** Says what keeps an owner from acquiring the datum. */
        private Optional<String> takeoverWait(ServerId server) {
            DatumName name = new DatumName(spec.name(), group.data().get(0).id());
            Observations observed = forecaster.observed();
            return Optional.ofNullable(observed.waits().get(name))
                    .filter(_ ->
                            owners.contains(server) && !observed.holders(name).contains(server))
                    .map(wait -> switch (wait) {
                        case TakeoverWait.Release(ServerId former) -> "waiting for " + former + " to release it";
                        case TakeoverWait.Fence() -> "waiting for the fencing of a lost server";
                        case TakeoverWait.Guard(ServerId lost) ->
                            "waiting for the guard time, in case " + lost + " is still releasing it";
                    });
        }

        /** A former primary whose log has diverged shows only as a replica that fails a check. */
        private String staleNote(ServerId server, HealthCondition health) {
            return health.failsCheck()
                            && Primaries.lacksRole(spec, view, server)
                            && Primaries.stale(spec, view).contains(server)
                    ? "; it is also stale, and has to be rebuilt if it cannot follow the primary"
                    : "";
        }

        private String reason() {
            if (group.isDisabled()) {
                return ConfigReport.sentence(group.disabling().orElseThrow(), List.of(spec));
            }
            Optional<String> refusal = LastOwners.whyUnowned(spec, view, group);
            if (owners.isEmpty() && refusal.isPresent()) {
                return refusal.get();
            }
            if (spec.hasRoleCheck()) {
                return owners.isEmpty()
                        ? Primaries.whyUnowned(spec, view, group)
                        : "it follows the primary, which passes the role check";
            }
            if (owners.isEmpty()) {
                return whyNoLeader(spec, view, elections)
                        .or(() -> Leadership.whyUnowned(spec, view, group))
                        .orElse("no server can hold it at the moment");
            }
            if (spec.isFollower()) {
                return "it follows the leader of "
                        + spec.supervision().ownership().follow().orElseThrow();
            }
            if (isReplicated()) {
                return "it runs on every server of the system that can hold it";
            }
            if (clusterSpec.revision().isPaused()
                    && !spec.hasRoleCheck()
                    && group.move().isEmpty()) {
                return "it stays there while flip is paused";
            }
            ServerId first = order.get(0);
            if (!owners.contains(first)) {
                return "its first choice, " + first + ", is " + obstacle(first);
            }
            return group.move()
                    .map(it -> ConfigReport.sentence(it, List.of(spec)))
                    .orElse(
                            group.preferred().isEmpty()
                                    ? "that is its preferred server"
                                    : "the configuration prefers that server");
        }

        private List<String> wouldMove() {
            List<String> lines = new ArrayList<>();
            if (clusterSpec.revision().isPaused()) {
                lines.add("nowhere until you run `flip resume`, because flip is paused and nothing fails over");
            }
            if (group.isDisabled()) {
                lines.add("nowhere until you run `flip enable`");
                return lines;
            }
            if (spec.isFollower()) {
                lines.add("to the next leader of "
                        + spec.supervision().ownership().follow().orElseThrow()
                        + ", if its server is healthy");
                return lines;
            }
            if (spec.hasRoleCheck()) {
                lines.add("to the next primary, when the role check passes only there");
                if (owners.size() == 1) {
                    afterLoss(owners.get(0)).ifPresent(lines::add);
                }
                return lines;
            }
            boolean isClaimed = false;
            for (ServerId server : order) {
                if (!owners.contains(server)) {
                    if (!isClaimed) {
                        lines.add("to " + server + " " + condition(server));
                    }
                    // A failback does not pass over a server that is only waiting.
                    isClaimed |= !isReplicated()
                            && !owners.isEmpty()
                            && view.health(server, spec.name()).isWaiting()
                            && Candidates.isEligible(spec, view, server, group);
                } else if (!isReplicated()) {
                    afterLoss(server).ifPresent(lines::add);
                    break;
                }
            }
            if (owners.isEmpty() && LastOwners.whyUnowned(spec, view, group).isPresent()) {
                lines.add("to an unhealthy server, whose data may be out of date, after `"
                        + ShellQuoting.flip("move", spec.name(), spec.displayName(group.name()), "SERVER")
                        + "`");
            }
            if (group.movedTo().filter(to -> !to.equals(home())).isPresent()) {
                lines.add("to its preferred server "
                        + home()
                        + " after `"
                        + ShellQuoting.flip("failback", spec.name(), spec.displayName(group.name()))
                        + "`");
            }
            return lines;
        }

        /** Says where a crash of the owner would take the datum; empty in a pause, which has a sentence of its own. */
        private Optional<String> afterLoss(ServerId owner) {
            Forecast forecast = forecaster.ifFailed(Set.of(owner));
            if (forecast.isPaused()) {
                return Optional.empty();
            }
            if (!forecast.votes().isQuorum()) {
                return Optional.of("to no server if %s fails, because there would be no quorum (%s)"
                        .formatted(
                                owner, PlanPreview.Quorum.of(forecast.votes()).detail()));
            }
            Forecast.Outcome next = Objects.requireNonNull(forecast.data()
                    .get(new DatumName(spec.name(), group.data().get(0).id())));
            if (next.to().isEmpty()) {
                return Optional.of("to no server if " + owner + " fails");
            }
            // A drain is refused if it would leave the address on an unhealthy server.
            String sentence = switch (next.service()) {
                case UNHEALTHY -> "to %s, although that is unhealthy, if %s fails or is stopped";
                case FAILED -> "to %s, although it has failed there, if %s fails, is stopped or is drained";
                default -> "to %s if %s fails, is stopped or is drained";
            };
            return Optional.of(sentence.formatted(next.to().get(0), owner));
        }

        private String condition(ServerId server) {
            // A failback would end the move.
            String order = group.movedTo().filter(server::equals).isPresent()
                    ? "`" + ShellQuoting.flip("move", spec.name(), spec.displayName(group.name()), server.value()) + "`"
                    : "`" + ShellQuoting.flip("failback", spec.name()) + "`";
            boolean isManual = spec.supervision().ownership().failback().isManual();
            Optional<Order> bar = group.blockingOrder(server);
            if (bar.isPresent()) {
                String id = server.value();
                String undo = bar.get().drains(id)
                        ? ShellQuoting.flip("undrain", id)
                        : ShellQuoting.flip(
                                "undrain",
                                id,
                                spec.name(),
                                spec.displayName(bar.get().group()));
                // Without an owner, or with one in worse health, the datum does not wait for a failback.
                boolean stays = isManual
                        && !isReplicated()
                        && owners.stream().anyMatch(it -> !Candidates.isSurelyBetter(spec, view, server, it));
                return "after `" + undo + "`" + (stays ? " and then " + order : "");
            }
            String delay = spec.supervision().ownership().failback().equals(FailbackPolicy.IMMEDIATE)
                    ? ""
                    : ", and the `failback` delay is over";
            String wait = isManual ? ", after " + order : delay;
            if (!view.isUp(server)) {
                return "when that server is up" + wait;
            }
            if (view.health(server, spec.name()).penalty() > 0) {
                return "when that server is healthy or has the lowest penalty" + wait;
            }
            if (!Candidates.health(spec, view, server).worst().isOk()) {
                return "when that server is healthy" + wait;
            }
            boolean endsByItself = !isManual
                    && !view.health(server, spec.name()).ready()
                    && !view.isExcluded(server, spec.name(), group.name());
            return (endsByItself ? "when its wait is over, or after " : "after ") + order;
        }
    }
}
