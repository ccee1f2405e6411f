package flip.agent.os;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Version of flip. */
public final class FlipVersion {
    private FlipVersion() {}

    /** Version in the manifest of the jar. */
    public static String ofJar() {
        return Optional.ofNullable(FlipVersion.class.getPackage().getImplementationVersion())
                .orElse("unpackaged");
    }

    /** Commit of the build. The launcher names it only for {@code --version}, if it knows it. */
    public static Optional<String> commit() {
        return Optional.ofNullable(System.getProperty("flip.commit"));
    }

    /** The source tree that flip was started from; empty when flip is installed. */
    public static Optional<Path> sourceTree() {
        return Optional.ofNullable(System.getProperty("flip.home"))
                .map(Path::of)
                .filter(home -> Files.exists(home.resolve("pom.xml")));
    }
}
