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

    @Override
    public String toString() {
        return system + "/" + group;
    }
}
