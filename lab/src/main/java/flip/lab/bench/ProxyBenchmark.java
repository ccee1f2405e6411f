package flip.lab.bench;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Proxies;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.measure.Contender;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.Function;

/** A benchmark in which HAProxy runs behind keepalived, and behind flip with and without {@code linger}. */
abstract class ProxyBenchmark implements Benchmark {
    private static final String FLIP = "flip without linger";
    private static final String LINGERING = "flip with linger";

    private final Map<Laboratory, Proxies> proxies = new WeakHashMap<>();

    @Override
    public boolean isFirstFault() {
        return true;
    }

    @Override
    public List<ContenderSpec> contenderSpecs() {
        ContenderSpec keepalived = ContenderSpec.KEEPALIVED_DEFAULT;
        return List.of(
                new ContenderSpec(keepalived.program(), keepalived.name(), lab -> {
                    startProxies(lab);
                    return keepalived.contender().apply(lab);
                }),
                flip(FLIP, started -> Map.of()),
                flip(
                        LINGERING,
                        started -> Map.of(
                                "linger",
                                "2 min",
                                "notify",
                                started.reloadScript().toString())));
    }

    private ContenderSpec flip(String name, Function<Proxies, Map<String, String>> settings) {
        return new ContenderSpec(
                FlipContender.PROGRAM,
                name,
                lab -> new FlipContender(
                        lab, Timings.LAN, name, Repository.root(), true, FlipContender.ThirdVote.ARBITER, file -> {
                            settings.apply(startProxies(lab)).forEach(file.system(ClusterFile.SYSTEM)::addProperty);
                            // How soon a stalled server is back depends on this, so it must have its default.
                            file.json().remove("mature");
                        }));
    }

    private Proxies startProxies(Laboratory lab) {
        Proxies.whyNot().ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
        return proxies.computeIfAbsent(
                lab, it -> new Proxies(it.hosts(), List.of(Contender.OWNER, Contender.SUCCESSOR)));
    }

    @Override
    public SamplesTable table() {
        return new SamplesTable(
                "flip / keepalived",
                Map.of(
                        FLIP,
                        ContenderSpec.KEEPALIVED_DEFAULT.name(),
                        LINGERING,
                        ContenderSpec.KEEPALIVED_DEFAULT.name()));
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return true;
    }

    /** Returns the proxies of a cluster, which serves one run. */
    final Proxies takeProxies(BenchFixture benchFixture) {
        return Objects.requireNonNull(proxies.remove(benchFixture.lab()));
    }
}
