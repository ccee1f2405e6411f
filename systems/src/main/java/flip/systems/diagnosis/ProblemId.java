package flip.systems.diagnosis;

import java.util.Comparator;
import java.util.stream.Stream;

/**
 * What makes two findings the same problem, as far as alerts go. It leaves out the reason and the address, so that a
 * new error text causes no further alert. {@link OutageExtent} notices when an outage spreads within a system.
 *
 * @param server id of the server; empty if the problem is about none
 * @param system name of the system; empty if the problem is about none
 */
public record ProblemId(ProblemCode code, String server, String system) implements Comparable<ProblemId> {
    private static final Comparator<ProblemId> ORDER = Comparator.comparing(ProblemId::code)
            .thenComparing(ProblemId::server)
            .thenComparing(ProblemId::system);

    /** Returns the id under which alerts know the problem. An outage stays the same one while its owner changes. */
    public ProblemId forAlerts() {
        return code == ProblemCode.OUTAGE || code == ProblemCode.OWNER_UNFIT ? new ProblemId(code, "", system) : this;
    }

    /**
     * Returns the outages of which this problem may be a symptom. While flip tries one server after the other, such
     * symptoms come and go on each of them, although nothing changes for the clients.
     */
    Stream<ProblemId> outages() {
        Stream<ProblemCode> codes = switch (code) {
            case UNFIT -> Stream.of(ProblemCode.OWNER_UNFIT, ProblemCode.NO_ELIGIBLE_SERVER);
            case NOT_HELD, SCRIPT_FAILED, EXCLUDED -> Stream.of(ProblemCode.OUTAGE);
            default -> Stream.empty();
        };
        return codes.map(it -> new ProblemId(it, "", system));
    }

    @Override
    public int compareTo(ProblemId other) {
        return ORDER.compare(this, other);
    }
}
