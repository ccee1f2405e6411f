package flip.lab.e2e;

import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.SECOND;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Problems that {@code flip status} names: addresses that do not work as they should. */
@NeedsNamespaces
class WrongAddressTest {
    private static final String SIX = "fd00:90::51";

    @RegisterExtension private final Scene scene = new Scene();

    @Test
    void eachIsAProblemOnItsHost() {
        List<String> servers = List.of("flip", "flip1", "flip2");
        scene.cluster(servers, List.of(FIRST, SECOND), WrongAddressTest::file);
        scene.host("flip1").namespace().ip("route", "del", Hosts.SERVICE_NET6);
        scene.agents().startAll();
        scene.awaitAllUp();

        awaitProblem("flip1", "six/" + SIX + " may answer nobody");
        scene.host("flip1")
                .namespace()
                .ip("route", "add", Hosts.SERVICE_NET6, "dev", Host.INTERFACE);
        scene.awaitStatus("flip1", status -> !isProblem(status, "may answer nobody"));

        Netns owner = scene.host("flip1").namespace();
        owner.ip("link", "add", "$(id)", "type", "bridge");
        owner.ip("address", "add", FIRST + "/32", "dev", "$(id)");
        awaitProblem("flip1", FIRST + " is on interface $(id) of this host, too");
        awaitProblem("flip1", "run `ip address del " + FIRST + " dev '$(id)'`");

        // As on the servers behind a load balancer, where nobody has set arp_ignore.
        Netns standby = scene.host("flip2").namespace();
        standby.ip("address", "add", FIRST + "/32", "dev", "lo");
        awaitProblem("flip2", FIRST + " is on interface lo of this host, too");
        standby.ip("address", "del", FIRST + "/32", "dev", "lo");

        // As keepalived does it, if somebody left it running.
        scene.awaitStatus(
                "flip",
                status -> {
                    scene.host("flip")
                            .namespace()
                            .ip("address", "replace", FIRST + "/24", "dev", Host.INTERFACE);
                    return isProblem(status, "another program puts it on this host again");
                });

        // As a network manager does it.
        scene.awaitStatus(
                "flip1",
                status -> {
                    owner.ip("address", "flush", "dev", Host.INTERFACE, "to", FIRST);
                    return isProblem(status, FIRST + " was missing on this host for seconds");
                });
    }

    /** Otherwise the next failover would be the first to show it. */
    @Test
    void aScriptThatNoLongerStartsIsAProblemBeforeItIsNeeded() {
        ClusterFile file = scene.documented(Timings.TOLERANT).policy("stop");
        String down = scene.script("down", "#!/bin/sh\n", "rwxr-xr-x");
        file.system("job", scene.script("up", "#!/bin/sh\n", "rwxr-xr-x"), down, "a");
        file.server("flip1").getAsJsonArray("systems").add("job");
        scene.agents().startAll();
        scene.awaitAllUp();

        Command.run("chmod", "o+w", down);

        awaitProblem("flip1", "system job needs " + down + ", which cannot be started: everybody");
    }

    private void awaitProblem(String host, String problem) {
        scene.awaitStatus(host, status -> isProblem(status, problem));
    }

    private static boolean isProblem(AgentStatus status, String problem) {
        return status.problems().stream().anyMatch(it -> it.contains(problem));
    }

    /** No host has an IPv6 address of its own, apart from the one of its link. */
    private static ClusterFile file(Hosts hosts) {
        ClusterFile file = ClusterFile.documented(hosts, Timings.TOLERANT).policy("stop");
        JsonObject config = new JsonObject();
        config.addProperty("interface", Host.INTERFACE);
        file.system("six", "ip_up", "ip_down", SIX).add("config", config);
        JsonArray systems = file.server("flip1").getAsJsonArray("systems");
        systems.add("six");
        return file;
    }
}
