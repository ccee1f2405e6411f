package flip.agent.host;

import static flip.agent.host.FakeWatch.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.driver.DriverRegistry;
import flip.agent.script.ScriptResolver;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The watch on addresses as the agent keeps it, with one in shell. */
class AddressWatchTest {
    private static final String CONFIG = "{\"interface\":\"eth0\"}";

    @TempDir
    private Path folder = Path.of("");

    private FakeWatch fake;

    @BeforeEach
    void make() throws IOException {
        fake = new FakeWatch(folder);
    }

    @AfterEach
    void close() {
        fake.close();
    }

    private void runs() {
        fake.watch.setWanted(true);
        fake.watch.watch("mark", "10.0.0.1", CONFIG);
        fake.awaitHeard(lines -> lines.contains("watch mark 10.0.0.1 " + CONFIG));
    }

    @Test
    void theWatchGetsItsAddressesInLines() {
        runs();

        fake.watch.watch("my ip", "10.0.0.2/24", CONFIG);
        fake.watch.defend("my ip", "10.0.0.2/24");
        fake.watch.announceAll();
        fake.watch.renew(Duration.ofMillis(1500));
        fake.watch.unwatch("my ip", "10.0.0.2/24");
        fake.watch.unwatch("my ip", "never watched");
        fake.watch.unwatch("mark", "10.0.0.1");

        fake.awaitHeard(lines -> lines.contains("unwatch mark 10.0.0.1"));
        assertThat(fake.heard())
                .containsExactly(
                        "watch mark 10.0.0.1 " + CONFIG,
                        "watch my%20ip 10.0.0.2/24 " + CONFIG,
                        "defend my%20ip 10.0.0.2/24",
                        "announce",
                        "renew 1500",
                        "unwatch my%20ip 10.0.0.2/24",
                        "unwatch mark 10.0.0.1");
        assertThat(fake.watch.problem()).isEmpty();
    }

    @Test
    void aRivalIsToldAndNonsenseIsNot() {
        runs();

        fake.watch.watch("my ip", "10.0.0.8", CONFIG);
        fake.watch.watch("my ip", "10.0.0.7", CONFIG);

        await().atMost(TIMEOUT).until(() -> !fake.told.isEmpty());
        assertThat(fake.told).containsExactly(new Event.Contested("my ip", "10.0.0.7", "02:00:00:00:00:07"));
    }

    /** The agent reads which interfaces have a carrier only then. */
    @Test
    void aChangeOfAnInterfaceIsTold() {
        AtomicInteger changes = new AtomicInteger();
        fake.watch.setLinkListener(changes::incrementAndGet);
        runs();
        assertThat(changes).as("there may have been one before").hasValue(1);

        fake.watch.watch("my ip", "10.0.0.4", CONFIG);

        await().atMost(TIMEOUT).until(() -> changes.get() == 2);
    }

    @Test
    void theAnswerNamesTheMachineThatHasAnAddress() {
        runs();

        assertThat(answer("10.0.0.7")).contains("02:00:00:00:00:07");
        assertThat(answer("10.0.0.6")).isEmpty();
    }

    /** Nobody waits for ever for an address that a watch cannot ask about. */
    @Test
    void anAddressIsFreeWhereNobodyCanAsk() throws IOException {
        assertThat(answer("10.0.0.7")).as("no watch is wanted").isEmpty();
        runs();
        assertThat(answer("10.0.0.8")).as("this one does not answer").isEmpty();
        assertThat(answer("10.0.0.9")).as("this one ends").isEmpty();

        fake.with("broken", "");
        fake.watch.watch("ip", "10.0.0.9", CONFIG); // It ends, and cannot start again.
        await().atMost(TIMEOUT).until(() -> fake.watch.problem().isPresent());
        assertThat(answer("10.0.0.7")).as("none runs").isEmpty();
    }

    private Optional<String> answer(String datum) {
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        fake.watch.probe("ip", datum, CONFIG, answer::complete);
        return answer.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Test
    void aRemovedAddressIsLostOnlyWhileItIsHeld() {
        runs();

        fake.watch.watch("my ip", "10.0.0.6", CONFIG);

        await().atMost(TIMEOUT).until(() -> !fake.told.isEmpty());
        assertThat(fake.told).containsExactly(new Event.Removed("my ip", "10.0.0.6"));
    }

    @Test
    void aYieldedAddressIsLostOnlyWhileItIsHeld() throws IOException {
        fake.with("version", "1 yield");
        runs();

        fake.watch.watch("my ip", "10.0.0.6", CONFIG, true);

        await().atMost(TIMEOUT).until(() -> !fake.told.isEmpty());
        assertThat(fake.told)
                .containsExactly(new Event.Lost("my ip", "10.0.0.6", Step.SCRIPTS, "the address watch removed it"));
    }

    @Test
    void aWatchThatDoesNotOfferToYieldOnlyWatches() {
        runs();

        fake.watch.watch("ip", "10.0.0.2", CONFIG, true);

        fake.awaitHeard(lines -> lines.size() == 2);
        assertThat(fake.heard()).endsWith("watch ip 10.0.0.2 " + CONFIG);
    }

    @Test
    void aWatchThatMayYieldGetsEveryRenewal() throws IOException {
        fake.with("version", "1 yield");
        runs();
        fake.watch.renew(Duration.ofSeconds(100));
        fake.watch.renew(Duration.ofMinutes(15));

        fake.watch.watch("ip", "10.0.0.2", CONFIG, true);
        fake.watch.renew(Duration.ofSeconds(1000));
        fake.watch.unwatch("ip", "10.0.0.2");
        fake.watch.renew(Duration.ofSeconds(2000));
        fake.watch.announceAll();

        fake.awaitHeard(lines -> lines.contains("announce"));
        assertThat(fake.heard().get(2)).as("the lease so far").matches("renew [89]\\d{5}");
        assertThat(fake.heard())
                .endsWith("yield ip 10.0.0.2 " + CONFIG, "renew 1000000", "unwatch ip 10.0.0.2", "announce");
    }

    @Test
    void onlyTheThreadOfTheNodeAnswersAPing() {
        Queue<Runnable> loop = new ConcurrentLinkedQueue<>();
        fake.watch.setNodeLoop(loop::add);
        runs();

        fake.watch.defend("ip", "10.0.0.2"); // It pings.
        await().atMost(TIMEOUT).until(() -> !loop.isEmpty());
        fake.watch.announceAll();
        loop.remove().run();

        fake.awaitHeard(lines -> lines.contains("pong"));
        assertThat(fake.heard()).endsWith("defend ip 10.0.0.2", "announce", "pong");
    }

    @Test
    void aWatchThatEndsIsRestartedAndGetsAllAddresses() {
        runs();
        fake.watch.renew(Duration.ofHours(1));
        fake.watch.watch("gone", "10.0.0.2", CONFIG);
        fake.watch.unwatch("gone", "10.0.0.2");

        fake.watch.watch("ip", "10.0.0.9", CONFIG); // It ends.
        fake.watch.unwatch("ip", "10.0.0.9");

        fake.awaitHeard(lines -> lines.stream()
                        .filter("watch mark 10.0.0.1 %s".formatted(CONFIG)::equals)
                        .count()
                == 2);
        List<String> heard = fake.heard();
        List<String> again = heard.subList(heard.indexOf("watch ip 10.0.0.9 " + CONFIG) + 1, heard.size());
        assertThat(again.get(again.size() - 2)).startsWith("renew 35");
        assertThat(again).last().isEqualTo("watch mark 10.0.0.1 " + CONFIG);
        assertThat(fake.pids()).hasSizeGreaterThan(1);
    }

    @Test
    void aHungWatchIsRestarted() throws IOException {
        runs();

        fake.with("held", "").with("mute", "");

        await().atMost(TIMEOUT).until(() -> fake.pids().size() > 1);
        assertThat(fake.watch.problem().orElseThrow()).endsWith(" does not answer, so flip stops it");

        fake.without("mute");
        fake.without("held");
        fake.awaitHeard(lines -> lines.size() > 1);
        await().atMost(TIMEOUT).until(() -> fake.watch.problem().equals(Optional.empty()));
    }

    @Test
    void aWatchThatAnswersIsNotRestarted() {
        runs();

        // A silent watch is replaced after two of them.
        await().atMost(TIMEOUT).until(() -> fake.echoes() > 4);

        assertThat(fake.pids()).hasSize(1);
        assertThat(fake.watch.problem()).isEmpty();
    }

    @Test
    void aWatchThatCannotStartIsReportedUntilItCan() throws IOException {
        fake.with("broken", "");
        fake.watch.setWanted(true);
        fake.watch.watch("mark", "10.0.0.1", CONFIG);

        // What it printed last may be read a little after its end.
        await().atMost(TIMEOUT)
                .until(() -> fake.watch
                        .problem()
                        .equals(Optional.of("this server cannot detect"
                                + " address conflicts: ip_watch has"
                                + " ended, with exit code 1:"
                                + " ip_watch: needs what is not"
                                + " here")));

        fake.without("broken");
        fake.awaitHeard(lines -> lines.contains("watch mark 10.0.0.1 " + CONFIG));
        await().atMost(TIMEOUT).until(() -> fake.watch.problem().equals(Optional.empty()));
    }

    @Test
    void aMissingOneIsTroubleAndFoundLater() throws IOException {
        fake.isMissing(true);
        fake.watch.setWanted(true);

        await().atMost(TIMEOUT).until(() -> fake.watch.problem().isPresent());
        assertThat(fake.watch.problem().orElseThrow()).contains("ip_watch");

        fake.isMissing(false);
        await().atMost(TIMEOUT).until(() -> fake.watch.problem().isEmpty());
    }

    @Test
    void aWatchOfAnotherVersionIsReported() throws IOException {
        fake.with("version", "2");
        fake.watch.setWanted(true);

        await().atMost(TIMEOUT).until(() -> fake.watch.problem().isPresent());
        assertThat(fake.watch.problem().orElseThrow())
                .endsWith("ip_watch speaks version 2 of the protocol, and this flip version 1");
    }

    @Test
    void aWatchThatIsNotNeededEndsForGood() {
        runs();

        fake.watch.setWanted(false);
        long pid = Long.parseLong(fake.pids().get(0));
        await().atMost(TIMEOUT)
                .until(() ->
                        ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty());

        assertThat(fake.watch.problem()).isEmpty();
        fake.watch.setWanted(true);
        await().atMost(TIMEOUT).until(() -> fake.pids().size() == 2);
    }

    @Test
    void anErrorWhileItIsStartedIsTroubleUntilTheNextStart() {
        CountDownLatch mended = new CountDownLatch(1);
        ScriptResolver broken = new ScriptResolver(List.of(folder), owner -> {
            if (mended.getCount() > 0) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return true;
        });
        try (DriverRegistry drivers = new DriverRegistry(broken, folder);
                AddressWatch watch = new AddressWatch(broken, folder, drivers)) {
            watch.setWanted(true);

            await().atMost(TIMEOUT).until(() -> watch.problem().isPresent());
            assertThat(watch.problem().orElseThrow())
                    .isEqualTo("this server cannot detect address conflicts: ip_watch is"
                            + " not started: the server is out of processes or memory: free"
                            + " some, or raise the limit of the agent");

            mended.countDown();
            await().atMost(TIMEOUT).until(() -> watch.problem().isEmpty());
        }
    }

    @Test
    void aRenewalIsPassedOnOnlyWhenTheWatchAsks() {
        runs();
        fake.watch.renew(Duration.ofSeconds(100));
        fake.watch.renew(Duration.ofMinutes(15));

        fake.watch.defend("ip", "10.0.0.3"); // It asks.

        fake.awaitHeard(lines -> lines.size() == 4);
        assertThat(fake.heard()).containsSequence("renew 100000", "defend ip 10.0.0.3");
        assertThat(fake.heard().get(3)).matches("renew 8\\d{5}");
    }
}
