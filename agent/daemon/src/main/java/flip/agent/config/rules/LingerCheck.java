package flip.agent.config.rules;

import flip.agent.address.AddressOptions;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.IpAddress;
import flip.systems.catalog.AddressSettings;
import flip.systems.catalog.Datum;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import java.net.Inet6Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks the setting {@code linger} of a system. While an address lingers, two servers work at the same time, so it is
 * refused wherever that could do harm.
 */
final class LingerCheck {
    /** Half of the time that a server has for its reboot after {@code flip drain --for-reboot}. */
    private static final Duration MAX_LINGER = Duration.ofMinutes(5);

    /** The former owner reports each address to all other servers, several times a second. */
    private static final int MAX_ADDRESSES = 256;

    private static final String REMOVE = "Remove \"linger\".";

    private record Refusal(String reason, String remedy) {}

    private LingerCheck() {}

    static void check(SystemSpec spec, SourcePosition position, Problems problems) {
        Duration linger = spec.supervision().linger();
        if (linger.isZero()) {
            return;
        }
        List<Datum> data = spec.data().toList();
        ofSystem(spec, data.size())
                .or(() -> data.stream().flatMap(it -> ofAddress(it).stream()).findFirst())
                .ifPresent(it -> problems.error(position, it.reason(), it.remedy()));
        if (linger.compareTo(Duration.ofSeconds(1)) < 0) {
            problems.error(
                    position,
                    "linger must be at least 1 s, but this is " + linger.toMillis() + " ms",
                    "Write it with a unit, such as \"2 min\".");
        }
    }

    private static Optional<Refusal> ofSystem(SystemSpec spec, int addresses) {
        if (spec.supervision().linger().compareTo(MAX_LINGER) > 0) {
            return refusal(
                    "linger can be at most 5 min, because a drain and a reboot have to wait for it",
                    "Write a shorter time, such as \"2 min\".");
        } else if (spec.has(Step.JOB)) {
            return refusal(
                    "linger cannot be used with a job, because the job has to stop before the address moves", REMOVE);
        } else if (!spec.has(Step.DRIVER) || !WatchedAddresses.isBuiltIn(spec)) {
            return refusal(
                    "linger works only with ip_driver",
                    "Write \"driver\": \"ip_driver\" in place of \"alive\" and \"down\", or remove \"linger\".");
        } else if (spec.has(Step.SCRIPTS)) {
            return refusal(
                    "linger cannot be used with \"alive\" and \"down\", because they expect that only one server works at a time",
                    "Remove \"linger\", or run your script as \"notify\".");
        } else if (spec.followsRole()) {
            return refusal(
                    "linger cannot be used in a system that follows a leader or a primary, because clients could keep writing to the former one",
                    REMOVE);
        } else if (spec.kind() == SystemSpec.Kind.REPLICATE) {
            return refusal("linger does not apply to a replicated system, because nothing moves in it", REMOVE);
        } else if (spec.policy() != SystemSpec.NoQuorumPolicy.STOP) {
            return refusal(
                    "linger needs \"no_quorum_policy\": \"stop\", because a server that is cut off must give up its connections",
                    "Write that, or remove \"linger\".");
        } else if (addresses > MAX_ADDRESSES) {
            return refusal(
                    "linger works for at most %d addresses in a system, not %d".formatted(MAX_ADDRESSES, addresses),
                    "Remove \"linger\", or give the addresses that need it a system of their own.");
        }
        return Optional.empty();
    }

    private static Optional<Refusal> ofAddress(Datum datum) {
        AddressSettings settings = datum.settings();
        if (!settings.kernelLease()) {
            return refusal(
                    "linger needs a kernel lease, which %s does not have. Only the kernel can silence a former owner whose driver hangs"
                            .formatted(datum.id()),
                    "Write \"kernel_lease\": true, or remove \"linger\".");
        } else if (!settings.routes().orElse("").isEmpty()
                || !settings.rules().orElse("").isEmpty()) {
            return refusal(
                    "linger cannot be used with the routes or rules of %s, because they leave with the address while its old connections still need them"
                            .formatted(datum.id()),
                    REMOVE);
        } else if (settings.connections().orElse("").equals(AddressOptions.KEEP_NAT)) {
            return refusal(
                    "linger cannot be used with \"keep-nat\", because both servers would then serve the same connection",
                    "Remove one of the two.");
        } else if (IpAddress.ofDatum(datum.id())
                .map(IpAddress::inetAddress)
                .filter(it -> it instanceof Inet6Address && it.isLinkLocalAddress())
                .isPresent()) {
            return refusal(
                    "linger cannot be used with the link-local address %s, because its connections are bound to the interface"
                            .formatted(datum.id()),
                    "Remove \"linger\", or give that address a system of its own.");
        }
        return Optional.empty();
    }

    private static Optional<Refusal> refusal(String reason, String remedy) {
        return Optional.of(new Refusal(reason, remedy));
    }
}
