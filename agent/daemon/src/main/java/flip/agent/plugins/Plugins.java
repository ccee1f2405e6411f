package flip.agent.plugins;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.EventCode;
import flip.agent.os.FileAccess;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.telemetry.Events;
import flip.plugin.Plugin;
import flip.systems.catalog.HealthCheck;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The plugins of this host. A listener that throws is switched off until the agent restarts. One that hangs is switched
 * off until its call returns, because the network may have been the cause. Thread-safe.
 */
public final class Plugins {
    /** Time to load a jar, for a start or stop, and for a call of a listener. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A listener that is further behind loses the oldest calls. */
    private static final int MAX_WAITING_CALLS = 10_000;

    private final Duration callTimeout;
    private final Map<String, Plugin> byName = new TreeMap<>();
    private final Map<String, Executor> listeners = new TreeMap<>();

    /** Plugins that have started, and have not been stopped. */
    private final Map<String, Plugin> started = new ConcurrentSkipListMap<>();

    /** Why a plugin, or a jar, is switched off. */
    private final Map<String, String> disabled = new ConcurrentSkipListMap<>();

    /** A sentence for each plugin whose last call took too long. */
    private final Map<String, String> timedOut = new ConcurrentSkipListMap<>();

    /** Calls that have not returned. */
    private final Set<Call> calls = ConcurrentHashMap.newKeySet();

    private record Call(String name, Thread thread, long dueNanos) {}

    Plugins(Duration callTimeout) {
        this.callTimeout = callTimeout;
    }

    /** Loads each jar of a folder, with a class loader of its own. */
    public static Plugins load(Path folder) {
        Plugins plugins = new Plugins(TIMEOUT);
        for (String name : Objects.requireNonNullElse(folder.toFile().list(), new String[0])) {
            if (name.endsWith(".jar")) {
                plugins.call(name, TIMEOUT, () -> loadJar(folder, name))
                        .orElse(Map.of())
                        .forEach(plugins::add);
                if (plugins.timedOut.remove(name) != null) {
                    plugins.disable(name, "it did not load within " + TIMEOUT.toSeconds() + " s");
                }
            }
        }
        return plugins;
    }

    private static Map<String, Plugin> loadJar(Path folder, String name) throws IOException {
        Path jar = folder.resolve(name);
        requireTrusted(folder);
        requireTrusted(jar);
        Map<String, Plugin> found = new TreeMap<>();
        for (Plugin plugin : ServiceLoader.load(
                Plugin.class, new URLClassLoader(new URL[] {jar.toUri().toURL()}))) {
            found.put(plugin.name(), plugin);
        }
        if (found.isEmpty()) {
            throw new IOException("it lists no plugin in META-INF/services/flip.plugin.Plugin");
        }
        return found;
    }

    /** Below a folder such as /tmp, any user can make a link, or a path that is missing now. */
    private static void requireTrusted(Path path) throws IOException {
        Optional<FileAccess> link = FileAccess.of(path, LinkOption.NOFOLLOW_LINKS);
        Optional<FileAccess> target = FileAccess.of(path);
        if (link.isEmpty() || target.isEmpty()) {
            throw new IOException("cannot find the owner of " + path);
        }
        Optional<FileAccess> open =
                link.filter(FileAccess::isForeign).or(() -> target.filter(FileAccess::isChangeableByOthers));
        if (open.isPresent()) {
            throw new IOException(
                    "other users can change it: run `" + open.get().remedy() + "`");
        }
    }

    void add(String name, Plugin plugin) {
        if (byName.putIfAbsent(name, plugin) != null) {
            disable(name, "two plugins have this name");
        } else if (plugin instanceof Plugin.Listener) {
            listeners.put(name, Threads.serialExecutor(MAX_WAITING_CALLS));
        }
    }

    /** Starts all plugins, and waits for them. */
    public void start(Plugin.Context context) {
        byName.forEach((name, plugin) -> start(name, plugin, context));
    }

    private void start(String name, Plugin plugin, Plugin.Context context) {
        if (disabled.containsKey(name)) {
            return;
        }
        call(name, callTimeout, () -> {
                    plugin.start(context);
                    return plugin;
                })
                .ifPresent(it -> started.put(name, it));
        if (timedOut.remove(name) != null) {
            disable(name, "it did not start within " + callTimeout.toSeconds() + " s");
        }
    }

    /** Stops all plugins that have started, side by side. A listener first gets its pending calls. */
    public void stop() {
        CountDownLatch done = new CountDownLatch(started.size());
        started.forEach(
                (name, plugin) -> listeners.getOrDefault(name, Threads.POOL).execute(() -> stop(name, plugin, done)));
        if (!Uninterruptibles.awaitUninterruptibly(done, callTimeout)) {
            Events.of(EventCode.PLUGIN_FAILED)
                    .publish("these plugins did not stop within {} s: {}", callTimeout.toSeconds(), started.keySet());
        }
    }

    private void stop(String name, Plugin plugin, CountDownLatch done) {
        disabled.putIfAbsent(name, "plugin " + name + " has stopped");
        try {
            plugin.stop();
        } catch (Exception e) {
            Events.of(EventCode.PLUGIN_FAILED)
                    .with("plugin", name)
                    .publish("plugin {} failed to stop: {}", name, TextSanitizer.printable(e.toString()));
        } finally {
            started.remove(name);
            done.countDown();
        }
    }

    /** A sentence for each plugin that is switched off, or has timed out. */
    public List<String> problems() {
        return Stream.concat(disabled.values().stream(), timedOut.values().stream())
                .toList();
    }

    /** Tells why there is no such health check; empty if there is one. */
    public Optional<String> whyNotCheck(String name) {
        return byName.get(name) instanceof Plugin.Check
                ? Optional.empty()
                : Optional.of("no plugin has the check " + HealthCheck.withoutArguments(name)
                        + ": put its jar into plugins_dir");
    }

    /** Runs a health check. It also fails if it hangs, throws, or its plugin is switched off. */
    public Optional<String> failure(String name, String system, Duration limit) {
        if (!(byName.get(name) instanceof Plugin.Check check)) {
            return whyNotCheck(name);
        }
        // The check has a name of its own, so that a slow target does not switch off the same plugin's listener.
        String part = name + " (check)";
        if (disabled.containsKey(name)) {
            return Optional.of(disabled.get(name));
        }
        Optional<Optional<String>> answer =
                isDisabled(part) ? Optional.empty() : call(part, limit, () -> tryCheck(check, system));
        return answer.orElse(Optional.of("no answer within " + limit.toMillis() + " ms"));
    }

    /** An exception costs only this try. Otherwise the server would be unfit until its restart. */
    private static Optional<String> tryCheck(Plugin.Check check, String system) {
        try {
            return Objects.requireNonNull(check.failure(system), "it returned null");
        } catch (RuntimeException | Error e) {
            return Optional.of("it threw " + TextSanitizer.printable(e.toString()));
        }
    }

    public boolean isAnyListener() {
        return !listeners.isEmpty();
    }

    /** Calls all listeners, and waits for none. */
    public void publish(Consumer<Plugin.Listener> callback) {
        listeners.forEach((name, queue) -> queue.execute(() -> publish(name, callback)));
    }

    private void publish(String name, Consumer<Plugin.Listener> callback) {
        String part = name + " (listener)";
        if (!disabled.containsKey(name) && !isDisabled(part) && byName.get(name) instanceof Plugin.Listener listener) {
            call(part, callTimeout, Executors.callable(() -> callback.accept(listener), true));
        }
    }

    /** Returns the result of a call; empty if there is none. */
    private <T> Optional<T> call(String name, Duration limit, Callable<T> task) {
        try {
            long dueNanos = System.nanoTime() + limit.toNanos();
            T result = Threads.callWithTimeout(limit, () -> tracked(name, dueNanos, task));
            if (!isDisabled(name) && timedOut.remove(name) != null) {
                Events.of(EventCode.PLUGIN_RECOVERED)
                        .with("plugin", name)
                        .publish("plugin {} answers in time again", name);
            }
            return Optional.of(result);
        } catch (ExecutionException e) {
            disable(name, TextSanitizer.printable(String.valueOf(e.getCause())));
        } catch (TimeoutException e) {
            String sentence = "plugin %s is switched off while a call hangs: it did not answer within %d ms"
                    .formatted(name, limit.toMillis());
            if (timedOut.putIfAbsent(name, sentence) == null) {
                Events.of(EventCode.PLUGIN_FAILED).with("plugin", name).publish("{}", sentence);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    private <T> T tracked(String name, long dueNanos, Callable<T> task) throws Exception {
        Call call = new Call(name, Thread.currentThread(), dueNanos);
        calls.add(call);
        try {
            return Objects.requireNonNull(task.call(), "it returned null");
        } finally {
            calls.remove(call);
        }
    }

    private boolean isDisabled(String name) {
        long now = System.nanoTime();
        return disabled.containsKey(name)
                || calls.stream().anyMatch(it -> it.name().equals(name) && now - it.dueNanos() >= 0);
    }

    private void disable(String name, String why) {
        String sentence = "plugin " + name + " is switched off until the agent restarts: " + why;
        if (disabled.putIfAbsent(name, sentence) == null) {
            Events.of(EventCode.PLUGIN_FAILED).with("plugin", name).publish("{}", sentence);
        }
    }
}
