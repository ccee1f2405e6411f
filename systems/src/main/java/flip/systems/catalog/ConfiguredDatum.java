package flip.systems.catalog;

/**
 * Datum with its system, as one configuration has them. A held datum is released with the tool that
 * acquired it, even if a newer configuration names another.
 *
 * @param configurationText text of that configuration
 * @param spec system, as configured there
 * @param datum datum, as configured there
 */
public record ConfiguredDatum(String configurationText, SystemSpec spec, Datum datum) {

    public DatumName name() {
        return new DatumName(spec.name(), datum.id());
    }

    /** Returns whether both use the same tool with the same arguments. */
    public boolean worksLike(ConfiguredDatum other) {
        return spec.resourceAgent().equals(other.spec.resourceAgent())
                && spec.supervision().run().equals(other.spec.supervision().run())
                && datum.equals(other.datum);
    }

    /** Returns the same datum under a newer configuration that has it unchanged. */
    public ConfiguredDatum rememberedBy(ConfiguredDatum newer) {
        return new ConfiguredDatum(newer.configurationText, spec, datum);
    }

    /** Returns whether the other one releases the datum with the same tool and arguments. */
    public boolean releasesLike(ConfiguredDatum other) {
        return spec.resourceAgent().releasesLike(other.spec.resourceAgent())
                && datum.equals(other.datum);
    }
}
