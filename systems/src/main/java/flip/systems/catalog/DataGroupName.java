package flip.systems.catalog;

/**
 * System and name of a data group.
 *
 * @param system name of the system
 * @param group name of the group, unique within its system
 */
public record DataGroupName(String system, String group) implements Comparable<DataGroupName> {
    /** Written out, because a chain of comparators is several times slower, and each reconciliation sorts by this. */
    @Override
    public int compareTo(DataGroupName other) {
        return system.equals(other.system) ? group.compareTo(other.group) : system.compareTo(other.system);
    }

    /** Written out, as is {@link #equals}, because the generated methods are slow without the optimizing compiler. */
    @Override
    public int hashCode() {
        return 31 * system.hashCode() + group.hashCode();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DataGroupName name && group.equals(name.group) && system.equals(name.system);
    }

    @Override
    public String toString() {
        return system + "/" + group;
    }
}
