package flip.agent.cli.migrate;

import flip.agent.fuzz.Limits;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Fuzz test: any file of keepalived or vippy is translated, or refused in words. */
public final class ImportFuzz {
    private static final int BYTES_EACH = 400_000;

    /** Keeps the includes of an input away from the real disk. */
    private record OneFile(String text) implements HostFiles {
        @Override
        public String read(Path file) {
            return text;
        }

        @Override
        public List<Path> glob(Path pattern) {
            return List.of();
        }
    }

    private ImportFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        Limits.hold(input, BYTES_EACH, () -> translate(text, (file, into) -> VippyFile.translate(List.of(file), into)));
        Limits.hold(
                input,
                BYTES_EACH,
                () -> translate(text, (file, into) -> {
                    into.servers().putAll(Map.of("a", "10.0.0.1", "b", "10.0.0.2"));
                    new KeepalivedFile(List.of(Path.of("old")), new OneFile(file), into)
                            .translate(new PriorityOptions(InputStream.nullInputStream(), () -> false));
                }));
    }

    private static void translate(String text, BiConsumer<String, Translation> reader) {
        Translation translation = new Translation(Path.of("flip.json"));
        try {
            reader.accept(text, translation);
        } catch (IllegalArgumentException e) {
            if (e.getClass() != IllegalArgumentException.class || e.getMessage() == null) {
                throw e;
            }
            return;
        }
        Limits.tell(translation.toJson(Map.of("c", "10.0.0.3")));
    }
}
