package flip.agent.config.host;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Something that a configuration needs, and that this host does not offer.
 *
 * @param system that needs it; empty for the witness and the hook {@code alert}
 * @param subject the command line, interface, plugin, file, user, unit or address. A command line may contain a secret
 * @param isError false if it deserves only a warning
 * @param what is wrong. A fault reads the same in each configuration that has it, so this tells old faults from new
 * @param remedy empty if {@code what} includes it
 */
public record HostFault(Kind kind, String system, String subject, boolean isError, String what, String remedy) {
    /** Thousands of addresses may have the same wrong interface. */
    private static final int MAX_SUBNET_FAULTS = 5;

    /** What is missing or wrong. */
    public enum Kind {
        /** The program in {@code driver}, {@code alive} or {@code down}. */
        SCRIPT,
        /** A check, job or hook of a system, or the program that it starts through {@code env} or a shell. */
        PROGRAM,
        WITNESS,
        ALERT,
        /** A script would run under {@code sh} instead of its interpreter. */
        BYTE_ORDER_MARK,
        /** The interface of an address. */
        INTERFACE,
        /** The interface that a health check watches. */
        CHECKED_INTERFACE,
        PLUGIN,
        CA_FILE,
        USER,
        UNIT,
        /** An address that its interface cannot hold. */
        ADDRESS,
        /** An address outside the subnets of its interface. */
        SUBNET;

        /** Returns whether a cluster may work in spite of such a fault. */
        public boolean mayWork() {
            return this == BYTE_ORDER_MARK || this == SUBNET;
        }

        /**
         * Returns whether an agent refuses a change that brings such an error. It tries new health checks instead of
         * inspecting them, because their purpose is to fail now and then, and the operator can override that trial.
         */
        public boolean blocksChange() {
            return switch (this) {
                case SCRIPT, PROGRAM, WITNESS, INTERFACE, CA_FILE, USER, UNIT, ADDRESS, SUBNET -> true;
                case CHECKED_INTERFACE, PLUGIN, BYTE_ORDER_MARK, ALERT -> false;
            };
        }
    }

    /** Returns the same fault as a warning. */
    public HostFault asWarning() {
        return new HostFault(kind, system, subject, false, what, remedy);
    }

    /** Returns what is wrong, followed by the remedy. */
    public String sentence() {
        return remedy.isEmpty() ? what : what + ": " + remedy;
    }

    /** Shortens a list for a reader. Of the faults of subnets it keeps only a few, and errors before warnings. */
    public static List<HostFault> abridged(List<HostFault> faults) {
        return Stream.concat(
                        faults.stream().filter(it -> it.kind != Kind.SUBNET),
                        faults.stream()
                                .filter(it -> it.kind == Kind.SUBNET)
                                .sorted(Comparator.comparing(it -> !it.isError))
                                .limit(MAX_SUBNET_FAULTS))
                .toList();
    }
}
