package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.faults.FakeClock;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What other programs do to a host that works. The owner is flip1, and its heartbeats have their own network. */
@NeedsNamespaces
@Tag("extras")
class HostTroubleTest {
    /** A helper without a kernel lease would count as hung after 2.2 s. Its lease has 3.7 s left. */
    private static final Timings TIMINGS =
            new Timings(Duration.ofMillis(250), Duration.ofSeconds(4), Duration.ofMillis(500));

    private static final Duration STALL = Duration.ofMillis(2500);

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aConnectionOutlivesAStepOfTheClockAStalledHelperAndAReconfiguration() throws IOException {
        ClusterFile file = fixture.documented(TIMINGS).driver("ip_driver").policy("stop");
        Hosts hosts = fixture.lab().hosts();
        Iterator<String> heartbeats =
                fixture.segment().secondNetwork(hosts.servers()).iterator();
        hosts.servers().forEach(it -> file.server(it.name()).addProperty("ip", heartbeats.next()));
        Path states = fixture.agents().folder().resolve("states");
        file.with(
                "ip",
                "{notify: '%s'}"
                        .formatted(fixture.script(
                                "notify", "#!/bin/sh\necho $FLIP_SERVER $1 $FLIP_STATE >>" + states, "rwx------")));
        Path clock = fixture.agents().folder().resolve("clock");
        Daemon agent = fixture.agents().startAfter("flip1", FakeClock.environment(clock));
        fixture.agents().start("flip");
        fixture.agents().start("flip2");
        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");
        Netns owner = fixture.host("flip1").namespace();
        String own = fixture.host("flip1").ip() + "/24";
        long since = System.nanoTime();

        try (ServerSocket listener = owner.call(() -> new ServerSocket(7000));
                Socket client = hosts.client().namespace().call(() -> new Socket(FIRST, 7000));
                Socket server = listener.accept()) {
            server.setSoTimeout((int) TIMEOUT.toMillis());
            Files.writeString(states, "");

            FakeClock.step(clock, "+0.5");
            assertThat(agent.awaitLine(Pattern.compile("the clock jumped ahead"), TIMEOUT))
                    .isTrue();
            fixture.awaitAnswer(FIRST, "flip1");
            assertOpen(client, server);

            int helper = helperPid();
            Netns.signal(helper, Daemon.STOP);
            fixture.assertNothingMovesFor(STALL);
            Netns.signal(helper, Daemon.CONTINUE);
            fixture.assertNothingMovesFor(Duration.ofSeconds(2));
            assertThat(helperPid()).isEqualTo(helper);
            assertOpen(client, server);

            owner.run(
                    "sh",
                    "-c",
                    "ip -4 address flush dev eth0; sleep 0.3; ! ip -4 address show dev eth0 | grep inet && ip address add "
                            + own + " dev eth0");
            fixture.awaitAnswer(FIRST, "flip1");
            assertOpen(client, server);
            assertThat(states).content().doesNotContain("flip1 " + FIRST + " unfit");
            assertThat(fixture.lab().timeline().since(since))
                    .noneMatch(it -> it.address().equals(FIRST) && it.host().equals("flip"));
        }

        // A slow reconfiguration, and then a helper that hangs for good.
        owner.ip("-4", "address", "flush", "dev", Host.INTERFACE);
        fixture.awaitAnswer(FIRST, "flip");
        assertThat(owner.ip("-4", "address", "show", "dev", Host.INTERFACE)).doesNotContain("inet");
        owner.ip("address", "add", own, "dev", Host.INTERFACE);
        fixture.awaitAnswer(FIRST, "flip1");
        Netns.signal(helperPid(), Daemon.STOP);
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.assertNeverOnTwoSince(since);
    }

    private int helperPid() throws IOException {
        return Integer.parseInt(
                Files.readString(fixture.agents().dataDir("flip1").resolve("ip_driver.lock"))
                        .strip());
    }

    private static void assertOpen(Socket client, Socket server) throws IOException {
        client.getOutputStream().write(7);
        assertThat(server.getInputStream().read()).isEqualTo(7);
    }
}
