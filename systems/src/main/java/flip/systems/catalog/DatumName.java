package flip.systems.catalog;

/**
 * System and id of a datum.
 *
 * @param system name of the system
 * @param datum id of the datum, unique within its system
 */
public record DatumName(String system, String datum) implements Comparable<DatumName> {
    /** Written out, because a chain of comparators is several times slower, and each reconciliation sorts by this. */
    @Override
    public int compareTo(DatumName other) {
        return system.equals(other.system) ? datum.compareTo(other.datum) : system.compareTo(other.system);
    }

    /** Written out, as is {@link #equals}, because the generated methods are slow without the optimizing compiler. */
    @Override
    public int hashCode() {
        return 31 * system.hashCode() + datum.hashCode();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DatumName name && datum.equals(name.datum) && system.equals(name.system);
    }

    @Override
    public String toString() {
        return system + "/" + datum;
    }
}
