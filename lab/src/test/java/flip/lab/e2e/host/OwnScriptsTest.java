package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Addresses that are held by scripts as an administrator would write them. */
@NeedsNamespaces
@Tag("extras")
class OwnScriptsTest {
    /** Remembers that it has run, as ifup does, and starts one service for all addresses. */
    private static final String ALIVE = """
            #!/bin/sh
            cd "$FLIP_CONFIG_folder" || exit
            touch "service.$FLIP_SERVER"
            [ -e "up.$FLIP_SERVER.$1" ] && exit 0
            ip address replace "$1/32" dev "$FLIP_CONFIG_interface" && touch "up.$FLIP_SERVER.$1"
            """;

    /** Fails if there is nothing to remove, until the file "repaired" exists. */
    private static final String DOWN = """
            #!/bin/sh
            cd "$FLIP_CONFIG_folder" || exit
            rm -f "service.$FLIP_SERVER" "up.$FLIP_SERVER.$1"
            ip address del "$1/32" dev "$FLIP_CONFIG_interface" || [ -e repaired ]
            """;

    private static final Map<String, String> FLIP1_HAS_BOTH = Map.of(FIRST, "flip1", SECOND, "flip1");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @TempDir
    private Path folder;

    @Test
    void aStrictDownIsNamedADeletedAddressReturnsAndTheServiceOutlivesARemovedAddress() throws IOException {
        fixture.documented(Timings.TOLERANT).with(ClusterFile.SYSTEM, """
                {'type': 'singleton', 'alive': '%s', 'down': '%s', 'config': {'interface': '%s', 'folder': '%s'}}
                """.formatted(
                        fixture.script("up", ALIVE, "rwxr-xr-x"),
                        fixture.script("down", DOWN, "rwxr-xr-x"),
                        Host.INTERFACE,
                        folder));
        fixture.agents().startAll();
        fixture.awaitTable(FLIP1_HAS_BOTH);

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Command.attempt("", TIMEOUT, fixture.command("flip", "status"))
                                .output())
                        .containsIgnoringWhitespaces("the `down` script of address", "when there is nothing to stop"));
        Files.createFile(folder.resolve("repaired"));
        fixture.awaitStatus("flip", status -> status.problems().isEmpty());

        fixture.host("flip1").namespace().ip("address", "del", FIRST + "/32", "dev", Host.INTERFACE);
        fixture.awaitLogLine(Pattern.compile("the address is still missing"), "flip1");
        fixture.awaitTable(FLIP1_HAS_BOTH);

        fixture.ask("flip2", "data", "remove", SECOND);
        fixture.awaitTable(Map.of(FIRST, "flip1", SECOND, ""));
        await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("service.flip1")));
    }
}
