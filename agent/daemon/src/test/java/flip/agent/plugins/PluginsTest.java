package flip.agent.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.plugin.Plugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginsTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    @TempDir
    private Path folder;

    private record Doing(String name, Supplier<Optional<String>> work) implements Plugin.Check {
        @Override
        public Optional<String> failure(String system) {
            return work.get();
        }
    }

    private record Hearing(String name, Runnable work) implements Plugin.Listener {
        @Override
        public void assigned(String system, String datum, List<String> owners, List<String> previous) {
            work.run();
        }

        @Override
        public void happened(String system, String datum, boolean held) {
            work.run();
        }
    }

    private record Living(String name, Runnable onStart, List<String> calls) implements Plugin.Listener {
        @Override
        public void start(Plugin.Context context) {
            onStart.run();
            calls.add("start " + name + " " + context.status().orElseThrow());
        }

        @Override
        public void stop() {
            calls.add("stop " + name);
        }

        @Override
        public void assigned(String system, String datum, List<String> owners, List<String> previous) {}

        @Override
        public void happened(String system, String datum, boolean held) {
            calls.add("event " + name);
        }
    }

    private record Fixed(Optional<String> status, Optional<String> configuration) implements Plugin.Context {}

    @Test
    void onlyAPluginThatHasStartedGetsItsEventsAndThenItsStop() {
        List<String> calls = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        Plugins plugins = new Plugins(Duration.ofSeconds(2));
        plugins.add("bad", new Living("bad", CompletableFuture.failedFuture(new Error())::join, calls));
        plugins.add("hung", new Living("hung", end::join, calls));
        plugins.add("sound", new Living("sound", () -> {}, calls));

        plugins.start(new Fixed(Optional.of("{}"), Optional.empty()));
        plugins.publish(it -> it.happened("web", "x", false));
        plugins.stop();

        assertThat(calls).containsExactly("start sound {}", "event sound", "stop sound");
        assertThat(plugins.problems().toString()).contains("bad is switched off", "did not start within");
        end.complete(null);
    }

    @Test
    void listenersThatThrowOrHangHoldUpNoOther() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        AtomicInteger heard = new AtomicInteger();
        Plugins plugins = new Plugins(Duration.ofSeconds(2));
        plugins.add("bad", new Hearing("bad", CompletableFuture.failedFuture(new Error())::join));
        plugins.add("hung", new Hearing("hung", end::join));
        plugins.add("sound", new Hearing("sound", heard::incrementAndGet));

        plugins.publish(it -> it.happened("web", "x", true));
        plugins.publish(it -> it.happened("web", "x", false));

        await().until(() -> heard.get() == 2 && !plugins.problems().isEmpty());
        assertThat(plugins.problems()).singleElement().asString().contains("bad (listener)");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> plugins.problems().toString().contains("hung (listener) is switched"));
        end.complete(null);
    }

    @Test
    void whatThrowsOrIsBrokenIsNamedAndCostsNothingElse() throws IOException {
        Files.writeString(folder.resolve("broken.jar"), "noise");
        Plugins plugins = Plugins.load(folder);
        plugins.add("bad", new Doing("bad", () -> {
            throw new StackOverflowError("deep");
        }));
        plugins.add("good", new Doing("good", () -> Optional.of("cold")));

        assertThat(plugins.failure("bad", "web", TIMEOUT)).get().asString().contains("deep");

        assertThat(plugins.failure("good", "web", TIMEOUT)).contains("cold");
        assertThat(plugins.problems().toString())
                .contains("broken.jar is switched off")
                .doesNotContain("bad (check)");
    }

    /** Below a folder such as /tmp, that user could lead the link to any folder, at any time. */
    @Test
    void noJarIsLoadedThroughALinkOfAnotherUser() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        Files.writeString(folder.resolve("a.jar"), "noise");
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder);
        Files.setAttribute(link, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);

        assertThat(Plugins.load(link).problems().toString()).contains("other users can change it");
    }

    /** Another user could put it back between the look at its owner and its use. */
    @Test
    void aJarWhoseOwnerIsNotKnownIsNotLoaded() throws IOException {
        Files.createSymbolicLink(folder.resolve("a.jar"), folder.resolve("away"));

        assertThat(Plugins.load(folder).problems().toString()).contains("cannot find the owner of");
    }

    @Test
    void aCheckThatHangsFailsUntilItsCallReturns() {
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        Plugins plugins = Plugins.load(folder);
        plugins.add(
                "slow", new Doing("slow", () -> calls.incrementAndGet() == 1 ? answer.join() : Optional.of("cold")));

        assertThat(plugins.failure("slow", "web", TIMEOUT)).isPresent();
        assertThat(plugins.failure("slow", "web", TIMEOUT)).isPresent();
        assertThat(plugins.problems()).singleElement().asString().contains("while a call hangs");
        answer.complete(Optional.empty());

        await().until(() -> plugins.failure("slow", "web", TIMEOUT).equals(Optional.of("cold")));
        assertThat(plugins.problems()).isEmpty();
    }
}
