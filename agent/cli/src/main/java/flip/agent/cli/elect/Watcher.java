package flip.agent.cli.elect;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import flip.client.Leader;
import flip.client.WaitReason;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Prints one line for each leader of a path, and for each vacancy. */
final class Watcher implements ElectionListener {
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
        readerGone.join();
        election.close();
        return 0;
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
