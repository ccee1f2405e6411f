package flip.agent.runtime;

import flip.agent.address.AddressWatch;
import flip.agent.config.AgreedCatalogReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.Settings;
import flip.agent.control.AgentAdminSource;
import flip.agent.control.ClusterKeys;
import flip.agent.control.OrderDesk;
import flip.agent.control.ThisHost;
import flip.agent.disk.StateFile;
import flip.agent.driver.DriverRegistry;
import flip.agent.dump.StepRecorder;
import flip.agent.hooks.ProgramRunner;
import flip.agent.net.FreePort;
import flip.agent.plugins.Plugins;
import flip.agent.script.ScriptFolders;
import flip.agent.script.ScriptRunner;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.CatalogCache;
import flip.systems.catalog.CatalogReader;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowingConsumer;

/** A running node of a cluster with one server, and what it causes. */
public final class OneNode {
    public static final long BOUND_SECONDS = 30;

    private final Path folder;
    private final CatalogReader reader;
    private final int port = FreePort.onLoopback();
    private Optional<CatalogCache> catalogs = Optional.empty();
    private volatile Runnable agreedToo = () -> {};
    private final NodeLink link = new NodeLink();
    private final StepRecorder stepRecorder = new StepRecorder();
    private final BlockingQueue<Throwable> broken = new LinkedBlockingQueue<>();
    private final BlockingQueue<Catalog> agreed = new LinkedBlockingQueue<>();

    public OneNode(Path folder) {
        this(folder, new AgreedCatalogReader(new ServerId("a")));
    }

    OneNode(Path folder, CatalogReader reader) {
        this.folder = folder;
        this.reader = reader;
    }

    public BlockingQueue<Throwable> broken() {
        return broken;
    }

    BlockingQueue<Catalog> agreed() {
        return agreed;
    }

    StepRecorder stepRecorder() {
        return stepRecorder;
    }

    public AgentAdminSource overview() throws IOException {
        return new AgentAdminSource(link, desk(settings(1)), stepRecorder, List.of(), List::of);
    }

    /** The desk of an agent that began with these settings. */
    public OrderDesk desk(Settings settings) {
        ProgramRunner programs =
                new ProgramRunner(new ScriptFolders(List.of(folder)), settings, file());
        OrderDesk desk =
                new OrderDesk(
                        file(),
                        new ThisHost(settings, programs::find),
                        link,
                        new ClusterKeys(settings, link));
        agreedToo = desk.upkeep()::scheduleReconcile;
        return desk;
    }

    private CatalogCache catalogs(Settings settings) {
        CatalogCache present =
                catalogs.orElseGet(() -> new CatalogCache(reader, settings.catalog()));
        catalogs = Optional.of(present);
        return present;
    }

    /** Runs a node for as long as this test takes. */
    public void live(Settings settings, ThrowingConsumer<RunningNode> what) throws Exception {
        live(settings, new AgentClock(), new ScriptFolders(List.of(folder)), what);
    }

    /** Runs a node with this clock and these scripts. */
    void live(
            Settings settings,
            AgentClock clock,
            ScriptFolders scripts,
            ThrowingConsumer<RunningNode> what)
            throws Exception {
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("flip-node"), NioIoHandler.newFactory());
        try (StateFile file = StateFile.open(folder.resolve("data"));
                ScriptRunner runner = new ScriptRunner(scripts);
                DriverRegistry drivers =
                        new DriverRegistry(new ScriptFolders(List.of(folder)), folder);
                AddressWatch watch = new AddressWatch(new ScriptFolders(List.of(folder)), folder)) {
            Plugins plugins = Plugins.load(settings.pluginsDir());
            NodeServices nodeServices =
                    new NodeServices(
                            catalogs(settings),
                            new ScriptAdapter(runner, plugins, folder),
                            drivers,
                            watch,
                            new ProgramRunner(scripts, settings, file()),
                            plugins,
                            new ClusterKeys(settings, link),
                            stepRecorder,
                            broken::add,
                            catalog -> {
                                agreed.add(catalog);
                                agreedToo.run();
                            });
            try (RunningNode running =
                    new RunningNode(settings, file, group, clock, nodeServices)) {
                link.attach(running);
                what.accept(running);
            }
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    public Path file() {
        return folder.resolve("flip.json");
    }

    /** Settings from a new file with this version. */
    public Settings settings(long version) throws IOException {
        String text =
                """
                {"version": %d, "id": "a", "key": "a key of sixteen or more", "data_dir": "data",
                 "mature": 0, "servers": {"a": {"ip": "127.0.0.1", "port": %d}}}
                """;
        return settings(text.formatted(version, port));
    }

    /**
     * Settings from a new file with one datum, which is held by scripts, and never without a lease.
     */
    public Settings holding() throws IOException {
        return holding("1", "{}");
    }

    /** The same, with this datum and its config. */
    Settings holding(String datum, String config) throws IOException {
        String text =
                """
                {"version": 1, "id": "a", "key": "a key of sixteen or more", "data_dir": "data",
                 "gossip_interval": 100, "mature": 0, "ping_timeout": 1000,
                 "servers": {"a": {"ip": "127.0.0.1", "port": %d, "systems": ["job"]}},
                 "cluster": {"system": {"job": {
                     "alive": "up", "down": "down", "no_quorum_policy": "stop",
                     "data": ["%s"], "config": %s}}}}
                """;
        return settings(text.formatted(port, datum, config));
    }

    private Settings settings(String text) throws IOException {
        Files.writeString(file(), text);
        ReadResult readResult = ConfigurationFile.read(file(), new LocalIdSource.Named("a"), false);
        return ((ReadResult.Accepted) readResult).settings();
    }
}
