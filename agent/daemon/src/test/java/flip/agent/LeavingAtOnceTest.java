package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.disk.DataDir;
import flip.agent.disk.DataDirException;
import flip.agent.net.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent that is asked twice to leave, while a script runs that does not want to end. */
class LeavingAtOnceTest {
    private static final Duration BOUND = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    void noOtherAgentMayStartBeforeItsScriptsHaveEnded() throws IOException {
        script("up", "touch '%s/held'");
        script("down", "trap '' TERM; echo $$ >>'%s/pids'; while :; do sleep 1; done");
        Agent agent = agent();
        CompletableFuture<Integer> exit = CompletableFuture.supplyAsync(agent::run);
        await().atMost(BOUND).until(() -> Files.exists(folder.resolve("held")));
        agent.leave();
        Path pids = folder.resolve("pids");
        await().atMost(BOUND).until(() -> Files.exists(pids) && Files.size(pids) > 0);

        await().atMost(BOUND).pollInterval(Duration.ofMillis(20)).until(() -> {
            agent.leave();
            return isFree(pids);
        });

        assertThat(exit.join()).isEqualTo(Agent.LEFT_AT_ONCE);
    }

    private boolean isFree(Path pids) throws IOException {
        try {
            DataDir.withoutAgents(folder.resolve("data")).ifPresent(DataDir::close);
            assertThat(Files.readAllLines(pids).stream().map(Long::valueOf).map(ProcessHandle::of))
                    .as("of the scripts, those that run while the folder may be had")
                    .noneMatch(process -> process.filter(ProcessHandle::isAlive).isPresent());
            return true;
        } catch (DataDirException e) {
            return false;
        }
    }

    private Agent agent() throws IOException {
        Path file = folder.resolve("flip.json");
        Files.writeString(file, """
                {"id": "flip", "key": "a key of sixteen or more", "quorum": 1,
                 "gossip_interval": 100, "ping_timeout": 1000, "guard": 200, "mature": 0,
                 "data_dir": "%1$s/data", "scripts_dir": "%1$s", "admin": {"socket": "%1$s/s"},
                 "elections": {"socket": "elect"},
                 "servers": {"flip": {"ip": "127.0.0.1", "port": %2$d, "systems": ["ip"]}},
                 "cluster": {"system": {"ip": {
                   "type": "shard", "timeout": 60000, "alive": "up", "down": "down", "data": ["192.168.0.1"]}}}}
                """.formatted(folder, FreePort.onLoopback()));
        ReadResult readResult = ConfigurationFile.read(file, new LocalIdSource.Named("flip"), true);
        assertThat(readResult).as(readResult.report()).isInstanceOf(ReadResult.Accepted.class);
        return new Agent(file, ((ReadResult.Accepted) readResult).settings(), Object::toString);
    }

    private void script(String name, String line) throws IOException {
        Path script = folder.resolve(name);
        Files.writeString(script, "#!/bin/sh\n" + line.formatted(folder) + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }
}
