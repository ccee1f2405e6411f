package flip.lab.e2e.monitoring;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.Browser;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The page of a cluster with many jobs and long server names, while those jobs wait for their guard time. */
@NeedsNamespaces
@RunsAlone("Chromium takes all cores while it starts")
class WebPageJobsTest {
    private static final String PREFIX = "worker.production.frankfurt.example.";
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final String PROBLEMS = "//section[@aria-label='Problems']";
    private static final String DIALOG = "//dialog";
    private static final String CLOSE = "//dialog//button[.='Close']";
    private static final String ROW = "//table[@class='data']//tr[th/span='w01']";

    /** Lists the titles of the only timeline on the page, from left to right. */
    private static final String TIMELINE = """
            return [...document.querySelectorAll('.timeline > span')].map((it) => it.title).join(' | ');
            """;

    /** Lists the visible texts with a server's name that are cut off at the right. */
    private static final String CUT_NAMES = """
            return [...document.querySelectorAll('body :not(.bar)')]
              .filter((it) => it.textContent.includes(arguments[0]) && it.scrollWidth > it.clientWidth)
              .filter((it) => getComputedStyle(it).overflowX === 'hidden')
              .map((it) => it.textContent)
              .join(' | ');
            """;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private final SoftAssertions softly = new SoftAssertions();

    @Test
    @Tag("extras")
    void jobsThatWaitAreOneProblemAndADisabledJobIsNotShownAsHeld() {
        ClusterFile file = twentyJobsOnTheFirstServer();
        try (Browser browser = new Browser(fixture.host("h3"), fixture.agents().folder())) {
            HOSTS.forEach(host -> fixture.agents().start(host, PREFIX + host, file));
            fixture.awaitStatus("h3", status -> status.verdict().equals("healthy"));
            browser.open("http://127.0.0.1:2280/");
            browser.awaitText(ROW + "/td[1]", PREFIX + "h1");

            keepsDisabledTimeApart(browser);
            fixture.crash("h1");
            showsTheWaitOnce(browser);
            keepsThePastOutageOfADisabledJob(browser);
        }
        softly.assertAll();
    }

    private ClusterFile twentyJobsOnTheFirstServer() {
        ClusterFile file = fixture.cluster(HOSTS, List.of(ClusterExtension.FIRST), hosts -> {
            ClusterFile bare = ClusterFile.bare(Timings.TOLERANT);
            for (String host : HOSTS) {
                bare.server(hosts.server(host), true);
                JsonObject servers = bare.json().getAsJsonObject("servers");
                servers.add(PREFIX + host, servers.remove(host));
            }
            return bare;
        });
        Gson gson = new Gson();
        List<Map<String, String>> jobs = IntStream.rangeClosed(1, 20)
                .mapToObj(it -> Map.of("id", "w%02d".formatted(it), "prefer", PREFIX + "h1"))
                .toList();
        file.system(ClusterFile.SYSTEM, "/bin/true", "/bin/true").add("data", gson.toJsonTree(jobs));
        file.with(ClusterFile.SYSTEM, "{no_quorum_policy: stop, guard: '5 min'}");
        file.json().add("admin", gson.toJsonTree(Map.of("http", Map.of())));
        return file;
    }

    private void keepsDisabledTimeApart(Browser browser) {
        browser.type("//input[@id='search']", "w01");
        fixture.ask("h3", "disable", "w01");
        browser.awaitText("//section[@aria-label='Active overrides']", "w01 is disabled");
        softly.assertThat(textOf(browser, ROW + "/td[1]")).isEqualTo("disabled");
        softly.assertThat(browser.run(TIMELINE).getAsString()).endsWith("Disabled");

        fixture.ask("h3", "enable", "w01");
        browser.awaitText(ROW + "/td[1]", PREFIX + "h1");
        softly.assertThat(browser.run(TIMELINE).getAsString()).containsSubsequence("h1", "Disabled", "h1");
    }

    private void showsTheWaitOnce(Browser browser) {
        browser.awaitText("//h1/..", "20 jobs without an owner");
        browser.awaitText(PROBLEMS, "waits for the guard time");
        softly.assertThat(textOf(browser, PROBLEMS))
                .containsOnlyOnce("This wait ends by itself")
                .contains("and 16 more", "h1 is down")
                .doesNotContain("Next");
        softly.assertThat(Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("h3", "status"))
                        .output())
                .containsOnlyOnce("has no owner")
                .contains("and 16 more")
                .doesNotContain("more of this kind");

        browser.setWidth(375);
        softly.assertThat(browser.run(CUT_NAMES, PREFIX).getAsString()).isEmpty();

        browser.click("//button[@aria-label='Why here? w01']");
        browser.awaitText(DIALOG, "It is assigned to");
        softly.assertThat(textOf(browser, DIALOG)).contains("waiting for the guard time");
        browser.click(CLOSE);
    }

    private void keepsThePastOutageOfADisabledJob(Browser browser) {
        fixture.ask("h3", "disable", "w01");
        browser.awaitText("//section[@aria-label='Active overrides']", "w01 is disabled");

        softly.assertThat(browser.run(TIMELINE).getAsString())
                .containsSubsequence("h1", "No owner", "Disabled")
                .doesNotContain("h2", "h3");
    }

    private static String textOf(Browser browser, String xpath) {
        return browser.run("return document.evaluate(arguments[0], document).iterateNext().innerText.trim()", xpath)
                .getAsString();
    }
}
