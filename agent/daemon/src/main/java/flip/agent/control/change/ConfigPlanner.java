package flip.agent.control.change;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Streams;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.config.edit.ConfigEdit;
import flip.agent.config.value.SizeLimit;
import flip.agent.config.value.Tiebreaker;
import flip.agent.control.change.ClusterValidator.FailedCheck;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.command.ConfigPolicy;
import flip.systems.command.ConfigPolicy.Trigger;
import flip.systems.command.ConfigPolicy.Verdict;
import flip.systems.command.Risk;
import flip.systems.placement.DocumentDraft;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans each change of the configuration: that of {@code flip apply}, of a command such as {@code flip data add}, of a
 * reload, and of a start. {@link ConfigPolicy} decides, and {@link ClusterValidator} asks the hosts. Thread-safe.
 */
public final class ConfigPlanner {

    private final ServerId self;
    private final ClusterValidator validator;

    public ConfigPlanner(ServerId self, ClusterValidator validator) {
        this.self = self;
        this.validator = validator;
    }

    /**
     * Plans a change. Blocks for a few seconds at most, while the servers check it.
     *
     * @param name of the configuration, with which a refusal begins
     * @param requested kinds of risks that the command itself asks for, and that need no warning
     * @return an empty plan if the configuration is in force, or is not newer
     * @throws RefusedChangeException when it is too large, needs {@code --force}, or a server refuses it
     */
    public ConfigPlan plan(Agreed agreed, ClusterSpec wanted, String name, Trigger trigger, Set<Risk.Kind> requested) {
        ClusterSpec inForce = agreed.clusterSpec();
        DocumentDraft draft = new DocumentDraft(inForce, agreed.view());
        List<Risk> risks = risks(inForce, wanted).stream()
                .filter(it -> !requested.contains(it.kind()))
                .toList();
        Verdict verdict = ConfigPolicy.decide(trigger, inForce, wanted, risks);
        if (verdict == Verdict.NOT_NEWER) {
            return ConfigPlan.sameConfiguration(draft);
        }
        SizeLimit.whyTooLarge(wanted, () -> Optional.of(inForce)).ifPresent(why -> {
            throw new RefusedChangeException(name + " " + why);
        });
        if (verdict == Verdict.NEEDS_FORCE) {
            List<Risk> refused = risks.stream()
                    .filter(it -> !ConfigPolicy.accepts(trigger, it))
                    .toList();
            throw new RefusedChangeException(
                    name + " " + String.join("; it ", clauses(refused)) + ". " + remedy(trigger));
        }
        List<String> differences =
                ConfigDifferences.lines(agreed.text(), wanted.configuration().text());
        // A higher version alone is a change. Otherwise that file would undo the next one at a restart.
        // Any apply ends the warning of a lost change, because the operator may not want that change back.
        if (differences.isEmpty()
                && !ConfigPolicy.isNewer(wanted, inForce)
                && inForce.revision().lostChange().isEmpty()) {
            return ConfigPlan.sameConfiguration(draft);
        }
        ClusterSpec next = withVersion(wanted, ConfigPolicy.nextVersion(inForce, wanted));
        ClusterValidator.Result checked = validator.validate(agreed, next, trigger == Trigger.START);
        if (checked.refusal().isPresent()) {
            throw new RefusedChangeException(name + " " + checked.refusal().get());
        }
        Optional<FailedCheck> fatal =
                checked.failedChecks().stream().filter(FailedCheck::isFatal).findFirst();
        if (fatal.isPresent() && trigger != Trigger.FORCE) {
            throw new RefusedChangeException(name + " " + clause(fatal.get())
                    + ". Correct the check, or start the service. To apply it anyway, "
                    + (trigger == Trigger.APPLY ? "add --force" : "run `flip apply --force`"));
        }
        List<String> warnings = Streams.concat(
                        clauses(risks).stream(),
                        checked.failedChecks().stream().map(ConfigPlanner::clause),
                        restarts(inForce, wanted).stream())
                .map(it -> "this change " + it)
                .toList();
        return new ConfigPlan(draft.configure(next), differences, warnings, checked.silent());
    }

    private static String remedy(Trigger trigger) {
        return switch (trigger) {
            case START -> "An agent does not apply such a change when it starts. If you want it, run `flip apply`";
            case RELOAD -> "A reload does not apply such a change. If you want it, run `flip apply --force`";
            case APPLY, FORCE ->
                "The file may be outdated: `flip config --diff=FILE` compares it with the active configuration."
                        + " To keep what it lacks, run `flip config --save` and repeat your edit. If you want this change, add --force";
        };
    }

    private ClusterSpec withVersion(ClusterSpec spec, long version) {
        if (spec.configuration().file().version() == version) {
            return spec;
        }
        try {
            return new AgreedSpecReader(self)
                    .read(new ConfigEdit(spec.configuration().text())
                            .version(version)
                            .text());
        } catch (IllegalArgumentException beyondLimit) {
            throw new RefusedChangeException(String.valueOf(beyondLimit.getMessage()), beyondLimit);
        }
    }

    /**
     * Finds the risks as each server reads the text, because a server's own {@code config} can turn a kernel lease off.
     */
    private static Set<Risk> risks(ClusterSpec inForce, ClusterSpec next) {
        Set<Risk> risks = new LinkedHashSet<>(Risk.between(inForce, next));
        Set<ServerId> servers = new TreeSet<>();
        for (ClusterSpec spec : List.of(inForce, next)) {
            String text = spec.configuration().text();
            if (text.contains("kernel_lease")) {
                new ConfigEdit(text).serversWithConfig("kernel_lease").forEach(it -> servers.add(new ServerId(it)));
            }
        }
        List<AgreedSpecReader> readers = new ArrayList<>();
        servers.forEach(it -> readers.add(new AgreedSpecReader(it)));
        if (!readers.isEmpty()) {
            readers.add(AgreedSpecReader.forAnyServer());
        }
        for (AgreedSpecReader reader : readers) {
            risks.addAll(Risk.between(
                    reader.read(inForce.configuration().text()),
                    reader.read(next.configuration().text())));
        }
        return risks;
    }

    /** A clause about the data that cannot get their new settings in place, on any server. */
    private static Optional<String> restarts(ClusterSpec inForce, ClusterSpec next) {
        String before = inForce.configuration().text();
        String after = next.configuration().text();
        Set<DatumName> names = new TreeSet<>(inForce.restartedBy(next));
        for (String server : new ConfigEdit(before).serversWithOtherConfigIn(new ConfigEdit(after))) {
            AgreedSpecReader reader = new AgreedSpecReader(new ServerId(server));
            names.addAll(reader.read(before).restartedBy(reader.read(after)));
        }
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("restarts %s with the new settings: open connections will end"
                        .formatted(ConfigDifferences.sentence(
                                names.stream().map(DatumName::datum).toList())));
    }

    /** One clause for each kind of risk, such as "removes 10.0.0.50". */
    private static List<String> clauses(List<Risk> risks) {
        ListMultimap<Risk.Kind, String> subjects =
                MultimapBuilder.enumKeys(Risk.Kind.class).arrayListValues().build();
        risks.forEach(it -> subjects.put(it.kind(), subject(it)));
        return subjects.keySet().stream()
                .map(kind -> clause(kind, ConfigDifferences.sentence(subjects.get(kind))))
                .toList();
    }

    private static String subject(Risk risk) {
        return risk.part().isEmpty() ? risk.subject() : "`" + risk.part() + "` of system " + risk.subject();
    }

    private static String clause(FailedCheck failed) {
        HealthCheck check = failed.check().check();
        String system = failed.check().spec().name();
        String servers = ConfigDifferences.sentence(Lists.transform(failed.servers(), ServerId::value));
        String effect;
        if (!check.role()) {
            effect = "makes %s %s for %s"
                    .formatted(servers, check.failure() == Fitness.AVOIDED ? "deprioritized" : "unhealthy", system);
        } else if (failed.isFatal()) {
            effect = "takes system %s away from %s".formatted(system, servers);
        } else {
            effect = "finds no primary of system %s on %s".formatted(system, servers);
        }
        return "%s: the new %s `%s` fails there: %s"
                .formatted(
                        effect,
                        check.role() ? "role check" : "check",
                        check.nameAmong(failed.check().spec().supervision().health()),
                        failed.reason());
    }

    private static String clause(Risk.Kind kind, String subjects) {
        String weakens = "weakens the protection of system " + subjects + " against split brain: ";
        return switch (kind) {
            case DATUM_REMOVED -> "removes " + subjects;
            case SERVER_REMOVED -> "removes the server " + subjects;
            case HEALTH_CHECK_REMOVED -> "removes the health check " + subjects;
            case CHECK_REMOVED -> "removes the `check` of system " + subjects;
            case USER_REMOVED -> "removes the `user` of system " + subjects;
            case HEALTH_CHECK_USER_REMOVED -> "removes the `user` of the health check " + subjects;
            case STEP_REMOVED -> "removes the step " + subjects;
            case REPLICATED -> weakens + "`replicate` puts it on every server";
            case FREEZE -> weakens + "`no_quorum_policy` changes from `stop` to `freeze`";
            case DRIVER_REMOVED -> weakens + "without a driver, nothing is released when the agent is killed";
            case KERNEL_LEASE_REMOVED -> weakens + "it loses a `kernel_lease`";
            case FENCE_WEAKENED -> weakens + "the `fence` is removed, or gets less time";
            case NOT_YIELDING -> weakens + "`conflict` is no longer `yield`";
            case GUARD_SHORTENED -> weakens + "a shorter `guard` leaves less time to release";
            case GATEWAY_WITNESS -> "makes " + subjects + " the witness: " + Tiebreaker.GATEWAY_RISK;
        };
    }
}
