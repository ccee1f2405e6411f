package flip.lab.e2e.monitoring;

import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.Browser;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a user's alert script and the web UI make of many moves that happen together. */
@NeedsNamespaces
class IncidentTest {
    private static final String MOVES = "//section[@aria-label='Failovers and moves']";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    @Tag("extras")
    void aDrainIsOneRowAndACrashIsOneAlert() throws IOException {
        ClusterFile file =
                fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        String[] jobs = IntStream.rangeClosed(1, 40).mapToObj(it -> "job" + it).toArray(String[]::new);
        file.system("work", "/usr/bin/true", "/usr/bin/true", jobs);
        file.with("work", "{guard: '3 s', no_quorum_policy: stop}");
        List.of("flip", "flip1")
                .forEach(it -> file.server(it).getAsJsonArray("systems").add("work"));
        file.json().add("admin", JsonParser.parseString("{http: {}}"));
        Path folder = fixture.agents().folder();
        file.json().addProperty("alert", fixture.script("page", """
                #!/bin/sh
                printf '%%s\\n' "$FLIP_SEVERITY $FLIP_ALERT_KEY" "$FLIP_SUBJECT" "$FLIP_SUMMARY" "$(head -n 1)" >>%s/$FLIP_SERVER.heard
                """.formatted(folder), "rwx------"));
        fixture.agents().startAll();
        fixture.awaitStatus("flip", status -> status.verdict().equals("healthy"));

        try (Browser browser = new Browser(fixture.host("flip"), folder)) {
            fixture.ask("flip", "drain", "flip1");
            browser.open("http://127.0.0.1:2280/");
            browser.awaitText(MOVES + "//tbody/tr[1]", "1 address and 20 jobs from flip1 to flip", "flip1 is drained");
            assertThat(browser.run("return document.querySelectorAll('.failovers tbody tr').length")
                            .getAsInt())
                    .isOne();
            fixture.ask("flip", "undrain", "flip1");
            browser.awaitText(MOVES + "//tbody/tr[1]", "1 address and 20 jobs from flip to flip1");
            fixture.awaitStatus("flip", status -> status.verdict().equals("healthy"));

            fixture.crash("flip1");
            browser.awaitText(MOVES, "flip1 went down", "up to ", "flip1 is drained");
            browser.click(MOVES + "//tr[contains(., 'is drained')]//button");
            browser.awaitText("//dialog", "The moves of 1 address and 20 jobs", "Next");
            browser.click("//dialog//tbody//button");
            browser.awaitText("//dialog", "The cluster decided", "Acquired by flip");
        }
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(Files.readString(folder.resolve("flip.heard")))
                        .containsPattern("^warning flip-[0-9a-f]{16}\n")
                        .containsOnlyOnce("flip on flip: ")
                        .containsSubsequence(
                                "flip on flip: 1 address and 20 jobs failed over, because flip1 went down; all are served\n",
                                "What happened: ",
                                "Action needed: soon",
                                "\nflip: degraded"));
    }
}
