package flip.agent.cli.migrate;

import flip.agent.fuzz.Limits;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BiConsumer;

/** Fuzz test: any file of keepalived or vippy is translated, or refused in words. */
public final class ImportFuzz {
    private static final int BYTES_EACH = 400_000;

    private ImportFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        Limits.hold(input, BYTES_EACH, () -> translate(text, VippyFile::translate));
        Limits.hold(
                input,
                BYTES_EACH,
                () ->
                        translate(
                                text,
                                (file, into) -> {
                                    into.servers().putAll(Map.of("a", "10.0.0.1", "b", "10.0.0.2"));
                                    KeepalivedFile.translate(file, into);
                                }));
    }

    private static void translate(String text, BiConsumer<String, Translation> reader) {
        Translation translation = new Translation();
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
