package flip.lab.e2e.monitoring;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Problems that {@code flip status} names: addresses that do not work as they should. */
@NeedsNamespaces
@Tag("extras")
class WrongAddressTest {
    private static final String SIX = "fd00:90::51";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void eachIsAProblemOnItsHost() {
        List<String> servers = List.of("flip", "flip1", "flip2");
        fixture.cluster(servers, List.of(FIRST, SECOND), WrongAddressTest::file);
        fixture.host("flip1").namespace().ip("route", "del", Hosts.SERVICE_NET6);
        fixture.agents().startAll();
        fixture.awaitAllUp();

        awaitProblem("flip1", "six/" + SIX + " may be unable to answer clients");
        fixture.host("flip1").namespace().ip("route", "add", Hosts.SERVICE_NET6, "dev", Host.INTERFACE);
        fixture.awaitStatus("flip1", status -> !isProblem(status, "may be unable to answer clients"));

        Netns owner = fixture.host("flip1").namespace();
        owner.ip("link", "add", "$(id)", "type", "bridge");
        owner.ip("address", "add", FIRST + "/32", "dev", "$(id)");
        awaitProblem("flip1", FIRST + " is on interface $(id) of this host, too");
        awaitProblem("flip1", "Run `ip address del " + FIRST + " dev '$(id)'`");

        // As on the servers behind a load balancer, where nobody has set arp_ignore.
        Netns standby = fixture.host("flip2").namespace();
        standby.ip("address", "add", FIRST + "/32", "dev", "lo");
        awaitProblem("flip2", FIRST + " is on interface lo of this host, too");
        standby.ip("address", "del", FIRST + "/32", "dev", "lo");

        // As keepalived does it, if somebody left it running.
        fixture.awaitStatus("flip", status -> {
            fixture.host("flip").namespace().ip("address", "replace", FIRST + "/24", "dev", Host.INTERFACE);
            return isProblem(status, "another program keeps adding it to this host");
        });

        // As a network manager does it.
        fixture.awaitStatus("flip1", status -> {
            owner.ip("address", "flush", "dev", Host.INTERFACE, "to", FIRST);
            return isProblem(status, FIRST + " was missing from this host for several seconds");
        });
    }

    /** Otherwise the next failover would be the first to show it. */
    @Test
    void aScriptThatNoLongerStartsIsAProblemBeforeItIsNeeded() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        String down = fixture.script("down", "#!/bin/sh\n", "rwxr-xr-x");
        file.system("job", fixture.script("up", "#!/bin/sh\n", "rwxr-xr-x"), down, "a");
        file.server("flip1").getAsJsonArray("systems").add("job");
        fixture.agents().startAll();
        fixture.awaitAllUp();

        Command.run("chmod", "o+w", down);

        awaitProblem("flip1", "system job needs " + down + ", which cannot be started: everybody");
    }

    private void awaitProblem(String host, String problem) {
        fixture.awaitStatus(host, status -> isProblem(status, problem));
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
