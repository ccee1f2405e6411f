package flip.agent.os;

import java.util.Optional;

/** Version of flip. */
public final class FlipVersion {
    private FlipVersion() {}

    /** Version in the manifest of the jar. */
    public static String ofJar() {
        return Optional.ofNullable(FlipVersion.class.getPackage().getImplementationVersion())
                .orElse("unpackaged");
    }
}
