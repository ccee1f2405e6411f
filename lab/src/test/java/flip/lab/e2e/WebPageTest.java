package flip.lab.e2e;

import static flip.lab.e2e.ClusterExtension.FIRST;
import static flip.lab.e2e.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The page in Chromium, served by the arbiter of a real cluster. */
@NeedsNamespaces
@Isolated("Chromium takes all cores while it starts")
class WebPageTest {
    private static final String ARBITER = "flip2";
    private static final String TOKEN = "the-admin-token-of-the-page-test-0123456789";
    private static final String MARKUP = "<script>alert(1)</script><img src=x>";

    private static final String VERDICT = "//h1/..";
    private static final String DIALOG = "//dialog";
    private static final String CLOSE = "//dialog//button[.='Close']";
    private static final String ORDERS = "//section[@aria-label='Orders in force']";

    @RegisterExtension private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void anOperatorWatchesAndChangesTheClusterWithoutAReload() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        String tokenFile = fixture.script("token", TOKEN, "rw-------");
        file.json()
                .add(
                        "admin",
                        new Gson().toJsonTree(Map.of("http", Map.of("token_file", tokenFile))));
        try (Browser browser = new Browser(fixture.host(ARBITER), fixture.agents().folder())) {
            fixture.agents().startAll();
            fixture.awaitAllUp();
            fixture.awaitStatus(ARBITER, status -> status.problems().isEmpty());
            browser.open("http://127.0.0.1:2280/");
            browser.run("window.isFirstLoad = true");
            browser.awaitText(VERDICT, "Healthy", "Tolerates 1 more failure");

            answersQuestionsWithoutAToken(browser);
            assertThat(browser.consoleErrors()).isEmpty();
            drainsAfterAPreview(browser);
            showsAFailover(browser);
            saysWhenItHasLostItsAgent(browser);

            assertThat(browser.run("return 'isFirstLoad' in window").getAsBoolean()).isTrue();
        }
    }

    private static void answersQuestionsWithoutAToken(Browser browser) {
        browser.click(card("flip1") + "//button[.='What if it fails?']");
        browser.awaitText(DIALOG, "The quorum holds", FIRST, "flip1", "flip");
        browser.click(CLOSE);
        browser.click(button("Why here? " + FIRST));
        browser.awaitText(DIALOG, "It belongs to flip1");
        browser.click(CLOSE);
    }

    private void drainsAfterAPreview(Browser browser) {
        browser.click(button("Drain flip1"));
        browser.awaitText(DIALOG, "flip token");
        browser.type("//input[@id='token']", "wrong\n");
        browser.awaitText(DIALOG, "does not accept this token");
        browser.type("//input[@id='token']", TOKEN + "\n");
        browser.awaitText(DIALOG, "Would move", FIRST, "flip1", "flip");
        assertThat(fixture.ask(ARBITER, "explain", "ip", FIRST)).doesNotContain("undrain");

        browser.type("//input[@name='reason']", MARKUP);
        browser.click("//button[contains(., 'Drain now')]");
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        browser.awaitText("//dialog[not(form)]", "flip1 is drained");
        browser.click(CLOSE);
        browser.awaitText(ORDERS, "flip1 is drained", MARKUP, "admin-token");

        browser.click(ORDERS + button("Undrain flip1"));
        browser.click("//button[contains(., 'Undrain now')]");
        fixture.awaitTable(ClusterExtension.ALL_UP);
        browser.click(CLOSE);
        browser.awaitText(card("flip1") + "//*[contains(@class, 'chip')]", FIRST);
    }

    private void showsAFailover(Browser browser) {
        fixture.crash("flip1");

        browser.awaitText(card("flip"), FIRST, SECOND);
        browser.awaitText(card("flip1"), "down");
        browser.awaitText(VERDICT, "Degraded", "no more failures");
        browser.awaitText("//section[@aria-label='Problems']", "flip1 is down", "Start its agent");
        browser.click("//tr[contains(th, '" + FIRST + "')]//button[@class='gap failure'][last()]");
        browser.awaitText(DIALOG, "flip1 was last heard", "A quorum agreed", "Acquired by flip");
        browser.click(CLOSE);
    }

    private void saysWhenItHasLostItsAgent(Browser browser) {
        Daemon agent = fixture.agents().agent(ARBITER);

        agent.signal(Daemon.STOP); // Its connections stay open.
        browser.awaitText(VERDICT, "Not live", "Lost the agent on flip2");
        agent.signal(Daemon.CONTINUE);
        browser.awaitText("//header", "Live from flip2");
        agent.kill();
        browser.awaitText(VERDICT, "Not live", "Lost the agent on flip2");
        browser.awaitText(button("Drain flip") + "[@disabled]", "Drain");
    }

    private static String card(String server) {
        return "//li[@aria-label='" + server + "']";
    }

    private static String button(String label) {
        return "//button[@aria-label='" + label + "']";
    }
}
