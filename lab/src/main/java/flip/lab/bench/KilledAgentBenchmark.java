package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Footprint;
import flip.lab.e2e.Netns;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;

/** Measures the kill of the owner's agent, and the memory of the processes that outlive it. */
final class KilledAgentBenchmark {
    private KilledAgentBenchmark() {}

    static List<Samples> run(BenchFixture fixture) {
        Daemon agent = fixture.contender().running(Contender.OWNER);
        long bytes = ProcessHandle.of(agent.pid())
                .orElseThrow()
                .descendants()
                .mapToLong(child -> Footprint.privateBytes(child.pid()))
                .sum();
        fixture.waitForRandomPhase();
        long killed = System.nanoTime();
        agent.signal(Netns.KILL);
        long answered = fixture.answerFrom(Contender.SUCCESSOR, killed).at();
        Duration silence = fixture.lab().answers().longestSilence(Contender.ADDRESS, killed, answered);
        String name = fixture.contender().name();
        return List.of(
                Samples.millis("agent killed: until the successor answers", name, answered - killed),
                Samples.millis("agent killed: longest silence", name, silence.toNanos()),
                new Samples("private memory of the helpers", name, "MiB", List.of(bytes / 1024.0 / 1024)));
    }
}
