package flip.agent;

import flip.agent.alert.AlertHook;
import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.agent.api.Tokens;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.host.DefaultPaths;
import flip.agent.config.value.ElectionSettings;
import flip.agent.config.value.Settings;
import flip.agent.control.DefaultAdminService;
import flip.agent.control.change.HostValidator;
import flip.agent.control.command.CommandExecutor;
import flip.agent.control.file.ConfigReconciler;
import flip.agent.control.file.ConfigReloader;
import flip.agent.control.file.LastValidFile;
import flip.agent.control.file.StartSettings;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.control.status.TimelineRecorder;
import flip.agent.disk.AgentPaths;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.agent.driver.DriverRegistry;
import flip.agent.dump.PrivateFile;
import flip.agent.dump.StepRecorder;
import flip.agent.election.ElectionService;
import flip.agent.helper.scripts.ScriptSupervisor;
import flip.agent.hooks.NotifyHooks;
import flip.agent.hooks.ProgramRunner;
import flip.agent.host.AddressWatch;
import flip.agent.http.AdminServer;
import flip.agent.http.HttpListener;
import flip.agent.os.FileAccess;
import flip.agent.os.FlipVersion;
import flip.agent.os.ShellQuoting;
import flip.agent.os.Threads;
import flip.agent.plugins.Plugins;
import flip.agent.runtime.AgentClock;
import flip.agent.runtime.NodeGateway;
import flip.agent.runtime.NodeServices;
import flip.agent.runtime.RunningNode;
import flip.agent.runtime.ScriptAdapter;
import flip.agent.script.ProgramAllowlist;
import flip.agent.script.ScriptRunner;
import flip.agent.telemetry.EventJournal;
import flip.agent.telemetry.Events;
import flip.agent.telemetry.InternalErrors;
import flip.agent.telemetry.Logging;
import flip.agent.witness.WitnessTrial;
import flip.membership.protocol.PersistentState;
import flip.membership.wire.Wire;
import flip.systems.Node;
import flip.systems.NodeExit;
import flip.systems.catalog.ClusterSpecCache;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The daemon that runs on each server. This class creates the agent's parts, connects them, runs a {@link Node} until
 * it ends, and then shuts everything down in order and returns the exit code.
 *
 * <p>The thread that calls {@link #run} spends most of its time waiting, while the node runs on the thread
 * {@code flip-node}. Usually one node lasts as long as the process. A node can also end by asking to start afresh, for
 * example because its cluster was replaced through {@code flip recover}. The agent then sets the old state aside and
 * runs a new node, while the management socket and the other long-lived parts stay in place.
 */
final class Agent {
    /** Exit code: the agent left, as it was asked to. */
    static final int LEFT = 0;

    /** Exit code: the agent could not start. */
    static final int CANNOT_START = 1;

    /** Exit code: an operator must act first, for instance because two hosts have one id. */
    static final int HALTED = 2;

    /** Exit code: the agent left before everything was handed over. */
    static final int LEFT_AT_ONCE = 3;

    /** Exit code: an invariant is broken (EX_SOFTWARE of sysexits.h). */
    static final int INTERNAL_ERROR = 70;

    /** Extra time for the end of scripts and drivers, which have limits of their own. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    private static final String ANOTHER_CLUSTER = "this server starts afresh in another cluster";
    private static final Logger log = LoggerFactory.getLogger("flip.agent");

    private final Path config;
    private final Settings settings;
    private final ProgramAllowlist allowlist;
    private final AgentShutdown agentShutdown;
    private final ProgramRunner programRunner;
    private final WitnessTrial witnessTrial;
    private final NotifyHooks notifyHooks;
    private final AlertHook alertHook;
    private final ClusterKeys keys;
    private final CommandExecutor commandExecutor;
    private final ConfigReloader configReloader;
    private final ClusterSpecCache clusterSpecs;
    private final DefaultAdminService adminService;
    private final StepRecorder stepRecorder = new StepRecorder();
    private final SystemdNotifier systemd = new SystemdNotifier(System.getenv());
    private final FatalErrorHandler fatalErrorHandler;
    private final ElectionService elections;
    private volatile Optional<AdminServer> admin = Optional.empty();
    private volatile Optional<HttpListener> http = Optional.empty();

    Agent(Path config, Settings settings, Function<StatusReport, String> statusText) {
        this.settings = settings;
        this.agentShutdown = new AgentShutdown(settings.self(), settings.clusterSpec());
        this.clusterSpecs = new ClusterSpecCache(new AgreedSpecReader(settings.self()), settings.clusterSpec());
        this.config = config;
        this.allowlist = ProgramAllowlist.of(settings, config, clusterSpecs);
        this.programRunner = new ProgramRunner(allowlist, settings);
        this.notifyHooks = new NotifyHooks(settings.self(), programRunner);
        NodeGateway gateway = new NodeGateway();
        this.keys = new ClusterKeys(settings, gateway);
        this.witnessTrial = new WitnessTrial(programRunner, settings.self());
        HostValidator host = new HostValidator(settings, allowlist, programRunner::find, witnessTrial::failure);
        this.commandExecutor = new CommandExecutor(config, host, gateway, keys);
        this.configReloader = commandExecutor.configReloader();
        this.adminService = new DefaultAdminService(gateway, commandExecutor, stepRecorder);
        this.alertHook =
                new AlertHook(settings, programRunner, adminService::assess, adminService::failovers, statusText);
        configReloader.setAlertListener(alertHook::setProgram);
        adminService.addProblemSource(this::localProblems);
        adminService.addProblemSource(Logging::problems);
        adminService.addProblemSource(notifyHooks::problems);
        adminService.addProblemSource(alertHook::problems);
        InternalErrors internalErrors = new InternalErrors(System::nanoTime);
        Threads.setFailureHandler(internalErrors::add);
        adminService.addProblemSource(internalErrors::problems);
        this.fatalErrorHandler = new FatalErrorHandler(
                settings.dataDir(), this::dump, () -> admin.map(AdminServer::socket), () -> halt(INTERNAL_ERROR));
        this.elections = new ElectionService(
                settings.self(),
                commandExecutor.configReconciler()::requestView,
                commandExecutor.configReconciler()::forgetFormerPermits,
                fatalErrorHandler);
        adminService.setWrongTokenSource(
                () -> http.map(HttpListener::wrongTokens).orElse(0L));
        adminService.setElectionSource(elections::report);
        commandExecutor.setElectionSource(elections::report);
        adminService.addProblemSource(elections::problems);
        agentShutdown.setHaltTimeout(EXIT_TIMEOUT, () -> {
            Events.of(EventCode.AGENT_FAILED)
                    .publish(
                            "the agent did not end within {} s, perhaps because a disk hangs: {}",
                            EXIT_TIMEOUT.toSeconds(),
                            AgentShutdown.STILL_HELD);
            halt(LEFT_AT_ONCE);
        });
        log.info(
                "flip {} is server {}, process {}",
                FlipVersion.ofJar(),
                settings.self(),
                ProcessHandle.current().pid());
        log.info("data_dir is {}", settings.dataDir());
        configReloader
                .problems()
                .forEach(it ->
                        log.atLevel(it.isWarning() ? Level.WARN : Level.ERROR).log("{}", it.message()));
    }

    /** Runs the agent to its end, and returns the exit code. */
    int run() {
        // The state file is closed last. Drivers have their locks beside it, and a script may still
        // acquire data. Until both have ended, no other agent may take this server's place, and
        // nobody may release the data.
        try (StateFile file = openDataDir();
                DriverRegistry drivers = new DriverRegistry(allowlist.folders(), settings.dataDir());
                AddressWatch watch = new AddressWatch(allowlist.folders(), settings.dataDir(), drivers);
                programRunner;
                alertHook;
                ConfigReconciler configReconciler = commandExecutor.configReconciler();
                EventJournal events = new EventJournal(settings.dataDir());
                ScriptRunner runner = new ScriptRunner(allowlist.folders());
                ScriptSupervisor scriptSupervisor = ScriptSupervisor.of(runner, allowlist.dirs(), settings.dataDir())) {
            Events.recordIn(events);
            Events.of(EventCode.AGENT_STARTED)
                    .with("server", settings.self())
                    .with("version", FlipVersion.ofJar())
                    .with("pid", ProcessHandle.current().pid())
                    .publish("the agent starts: flip {}", FlipVersion.ofJar());
            adminService.attach(events);
            adminService.addProblemSource(drivers::problems);
            adminService.addProblemSource(scriptSupervisor::problems);

            keys.load();
            if (Boolean.getBoolean(ElectionSettings.NEW_DEV_CLUSTER)) {
                elections.assumeNoEarlierPermits();
            }
            Plugins plugins = Plugins.load(settings.pluginsDir());
            allowlist.storeIn(file);
            notePaths();
            LastValidFile.update(config, settings);
            CompletableFuture<?> warm = Threads.supplyAsync(runner::warmUp);
            EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, this::newNodeThread, NioIoHandler.newFactory());
            ScriptAdapter scripts = new ScriptAdapter(runner, scriptSupervisor, settings.dataDir());
            NodeServices nodeServices = new NodeServices(
                    clusterSpecs,
                    scripts,
                    drivers,
                    watch,
                    programRunner,
                    notifyHooks,
                    plugins,
                    keys,
                    witnessFaults(),
                    commandExecutor.validator()::received,
                    stepRecorder,
                    events,
                    elections.bridge(),
                    fatalErrorHandler,
                    clusterSpec -> {
                        agentShutdown.extendTimeoutFor(clusterSpec);
                        configReconciler.scheduleReconcile();
                    });
            warm.join();
            plugins.start(new PluginContext(adminService));
            try {
                return runNodes(file, group, nodeServices);
            } finally {
                elections.close();
                http.ifPresent(HttpListener::close);
                admin.ifPresent(AdminServer::close);
                if (!agentShutdown.forcedExit().isDone()) {
                    plugins.stop();
                }
            }
        } catch (IOException e) {
            Events.of(EventCode.AGENT_FAILED).publish("{}", e.getMessage());
            return CANNOT_START;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return LEFT_AT_ONCE;
        } finally {
            agentShutdown.cancelTimers();
        }
    }

    /** Tests the witness before a new cluster relies on it. A member of a cluster starts without that delay. */
    private List<String> witnessFaults() {
        return StartSettings.hasHadCluster(settings.dataDir())
                ? List.of()
                : witnessTrial.whyUnsafe(settings.clusterSpec()).stream().toList();
    }

    private void notePaths() {
        Path folder = DefaultPaths.notesDir(config);
        try {
            new AgentPaths(config, settings.self().value(), settings.dataDir()).store(folder);
        } catch (IOException e) {
            Events.of(EventCode.FILE_FAILED)
                    .publish(
                            "`flip release` may need a valid flip.json, because the path of data_dir cannot be"
                                    + " recorded in {}: {}",
                            folder,
                            e.toString());
        }
    }

    /** Opens data_dir. Only a server that has run before may go on with an unsafe one. */
    private StateFile openDataDir() throws IOException {
        requirePrivateDataDir();
        StateFile file = StateFile.open(settings.dataDir());
        try {
            requirePrivateDataDir(); // Below /tmp, a user may have made it a moment before.
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private void requirePrivateDataDir() throws IOException {
        Optional<FileAccess> open = FileAccess.findUnsafePart(settings.dataDir(), config);
        if (open.isPresent()
                && !settings.isTrial()
                && StateFile.peek(settings.dataDir()) instanceof StateFileContent.Absent) {
            throw new IOException("cannot use data_dir: other users can change "
                    + open.get()
                    + "; run `"
                    + open.get().remedy()
                    + "`");
        }
    }

    private int runNodes(StateFile file, EventLoopGroup group, NodeServices nodeServices)
            throws IOException, InterruptedException {
        AgentClock clock = new AgentClock();
        while (true) {
            Optional<PersistentState> nextState = Optional.empty();
            try (RunningNode running = new RunningNode(settings, file, group, clock, nodeServices)) {
                adminService.attach(running, nodeServices.drivers()::reports);
                commandExecutor.configReconciler().nodeStarted();
                agentShutdown.setBlockSource(running.loop()::blocksTakeover);
                agentShutdown.attach(running::submit, running.loop()::isStopWaiting);
                if (admin.isEmpty()) {
                    elections.listen(settings.elections(), settings.dataDir());
                    admin = Optional.of(AdminServer.bind(adminSockets(), adminService, this::tokens));
                    http = settings.http().map(it -> HttpListener.start(it, settings.dataDir(), adminService));
                    http.ifPresent(_ -> startSamplingTimelines());
                    systemd.linkSocket(admin.get().socket());
                    systemd.ready(group, adminService::status, agentShutdown::extension);
                    alertHook.start();
                }
                log.info(
                        "ready; `flip status -s {}`",
                        ShellQuoting.quoted(admin.get().socket()));
                Optional<NodeExit> nodeExit = awaitExit(running);
                if (nodeExit.isEmpty()) {
                    return LEFT_AT_ONCE;
                }
                if (!(nodeExit.get() instanceof NodeExit.StartAnew)) {
                    awaitNotifyHooks();
                }
                if (nodeExit.get() instanceof NodeExit.Left) {
                    Events.of(EventCode.AGENT_STOPPED).publish("stopped: flip holds nothing here any more");
                    return LEFT;
                }
                if (nodeExit.get() instanceof NodeExit.Halted halted) {
                    Events.of(EventCode.AGENT_FAILED).publish("halted: {}", halted.reason());
                    return HALTED;
                }
                if (nodeExit.get() instanceof NodeExit.StartAnew anew) {
                    nextState = Optional.of(anew.with());
                    noteIfGaveWay(running.loop().node(), anew.with());
                }
                if (!running.stopAndFinishDisk()) {
                    // A write that ends late would overwrite the state of the next node.
                    Events.of(EventCode.AGENT_FAILED)
                            .publish("the disk does not answer, so this agent exits and has to be started again");
                    return CANNOT_START;
                }
            }
            // The node has left its cluster, so its state is of no use in the next one.
            file.setAside(ANOTHER_CLUSTER, nextState.map(Wire::encodeState));
        }
    }

    /** Keeps the timelines up to date while no browser asks for them. Only an agent with a web UI needs that. */
    private void startSamplingTimelines() {
        long period = TimelineRecorder.SAMPLE_PERIOD.toMillis();
        var _ = Threads.scheduler("flip-timeline")
                .scheduleWithFixedDelay(adminService::sampleTimelines, period, period, TimeUnit.MILLISECONDS);
    }

    /**
     * A server starts anew in its own cluster only if both of a pair had the casting vote (W8). The node has ended, so
     * this thread may read it.
     */
    private void noteIfGaveWay(Node ended, PersistentState next) {
        if (ended.view().isFormed()
                && ended.view().clusterId() == next.knownView().clusterId()) {
            commandExecutor.configReconciler().gaveWay(ended.latestConfiguration(), next.identity());
        }
    }

    /** Waits for {@code notify}, because the end of the agent would kill the run that reports the stop. */
    private void awaitNotifyHooks() throws InterruptedException {
        Duration timeout = agentShutdown.notifyTimeout();
        if (!notifyHooks.awaitIdle(timeout)) {
            log.warn(
                    "\"notify\" has not finished within {} s, so it is killed and may miss that the agent has stopped",
                    timeout.toSeconds());
        }
    }

    /** Waits for the node's end. Returns empty when the agent has to end before the node. */
    private Optional<NodeExit> awaitExit(RunningNode running) throws InterruptedException {
        try {
            CompletableFuture.anyOf(running.nodeExit(), agentShutdown.forcedExit())
                    .get();
            return Optional.ofNullable(running.nodeExit().getNow(null));
        } catch (ExecutionException e) {
            throw new AssertionError("these futures never fail", e);
        }
    }

    /**
     * Asks the agent to hand everything over and leave. A second call makes it end at once. Any thread may call this.
     */
    void leave() {
        agentShutdown.requestStop();
    }

    /** Like {@link #leave}, but releases everything before the vote. */
    void leaveAtOnce() {
        agentShutdown.requestUrgentStop();
    }

    /** Reads the configuration file again. Any thread may call this. */
    void reload() {
        configReloader.run();
    }

    /** Paths for the management socket: the configured one, else one in data_dir, which is the agent's own. */
    private List<Path> adminSockets() {
        return List.of(
                settings.adminSocket(), settings.dataDir().resolve("flip.sock").toAbsolutePath());
    }

    private List<Problem> localProblems() {
        return Stream.concat(configReloader.problems().stream(), http.stream().flatMap(it -> it.problems().stream()))
                .toList();
    }

    private Tokens tokens() {
        return http.map(HttpListener::tokens).orElse(Tokens.NONE);
    }

    private void dump(Path file, String cause) throws IOException {
        try (OutputStream out = PrivateFile.create(file)) {
            stepRecorder.write(out, FlipVersion.ofJar(), cause);
        }
    }

    /** Ends the process at once, after the last lines of the log. */
    private static void halt(int code) {
        try {
            Logging.stop();
        } finally { // No class can be loaded from a jar that was overwritten.
            Runtime.getRuntime().halt(code);
        }
    }

    private Thread newNodeThread(Runnable task) {
        Thread thread = Threads.create("flip-node", task);
        thread.setUncaughtExceptionHandler((where, cause) -> fatalErrorHandler.accept(cause));
        return thread;
    }
}
