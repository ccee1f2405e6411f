package flip.agent.cli.elect;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import flip.agent.os.Threads;
import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import flip.client.Leader;
import flip.client.WaitReason;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Prints one line for each leader of a path, and for each vacancy. */
final class Watcher implements ElectionListener {
    private static final int STDOUT = 1;

    private final String path;
    private final boolean json;
    private final PrintWriter out;
    private final PrintWriter err;
    private final CompletableFuture<Boolean> readerGone = new CompletableFuture<>();

    Watcher(String path, boolean json, PrintWriter out, PrintWriter err) {
        this.path = path;
        this.json = json;
        this.out = out;
        this.err = err;
    }

    /** Prints until nobody reads the output. */
    int run(ElectionOptions options) {
        Election election = Election.watch(path, options, this);
        Threads.POOL.execute(this::watchPipe);
        readerGone.join();
        election.close();
        return 0;
    }

    /** Prints the present leader or vacancy, and returns the exit code. */
    int printOnce(ElectionOptions options, Duration timeout) throws CliException, InterruptedException {
        ElectionListener silent = new ElectionListener() {
            @Override
            public void waiting(WaitReason reason) {} // The timeout names the reason.
        };
        try (Election election = Election.watch(path, options, silent)) {
            Optional<Leader> leader = election.awaitLeader(timeout);
            leader.ifPresentOrElse(this::changed, this::vacant);
            return leader.isPresent() ? 0 : ExitCode.NO_LEADER;
        } catch (TimeoutException e) {
            throw new CliException(ExitCode.UNAVAILABLE, "cannot tell who leads " + path + ": " + e.getMessage());
        }
    }

    @Override
    public void changed(Leader leader) {
        JsonObject fields = new JsonObject();
        fields.addProperty("id", leader.id());
        fields.addProperty("value", leader.value());
        fields.addProperty("server", leader.server());
        fields.addProperty("token", String.valueOf(leader.token()));
        print(describe(path, leader), fields);
    }

    @Override
    public void vacant() {
        print(path + " has no leader", null);
    }

    @Override
    public void waiting(WaitReason reason) {
        ElectCommand.report(err, "waiting: " + reason);
    }

    static String describe(String path, Leader leader) {
        return "%s has a leader on %s: token %s%s%s"
                .formatted(
                        path,
                        leader.server(),
                        leader.token(),
                        field("id", leader.id()),
                        field("value", leader.value()));
    }

    /** Notices the end of a pipe's reader. A write would notice it, too, but the next leader may never come. */
    private void watchPipe() {
        Path link = Path.of("/proc/self/fd/" + STDOUT);
        try {
            if (Files.isSymbolicLink(link)
                    && Files.readSymbolicLink(link).toString().startsWith("pipe:")) {
                Kernel kernel = NativeKernel.load();
                while (!readerGone.isDone()) {
                    // The write end never becomes readable, so poll reports only its error.
                    if (kernel.poll(List.of(STDOUT), List.of(), Moment.FOREVER).contains(STDOUT)) {
                        readerGone.complete(true);
                    }
                }
            }
        } catch (IOException e) {
            ElectCommand.report(err, "cannot watch for the end of the pipe: " + e.getMessage());
        }
    }

    private static String field(String name, String text) {
        return text.isEmpty() ? "" : ", " + name + " " + new JsonPrimitive(text);
    }

    private void print(String text, @Nullable JsonObject leader) {
        JsonObject line = new JsonObject();
        line.addProperty("path", path);
        line.add("leader", leader);
        out.println(json ? line.toString() : text);
        if (out.checkError()) { // This also flushes.
            readerGone.complete(true);
        }
    }
}
