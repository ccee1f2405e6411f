package flip.agent.helper;

import com.google.common.base.Throwables;
import flip.agent.helper.driver.AddressDriver;
import flip.agent.helper.io.DriverLock;
import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.helper.jobs.JobSupervisor;
import flip.agent.helper.watch.Watch;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import flip.agent.os.JnaLoader;
import flip.agent.os.ProcFs;
import flip.agent.os.Signals;
import flip.agent.os.Threads;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The entry point of the helper, a separate process that is started from the same jar as the agent. Its first argument
 * selects what it runs: the {@link AddressDriver}, the {@link Watch} or the {@link JobSupervisor}. Being a separate
 * process lets it release addresses and stop jobs when the agent is killed or hangs.
 *
 * <p>The helper ignores SIGTERM, SIGINT and SIGHUP. A service manager sends its signal to all processes of the service
 * at once, but the helper has to keep working until the agent has handed everything over.
 */
public final class HelperMain {
    /** Driver and watch sleep nearly always. When they wake, an address may be on two hosts. */
    private static final int NICENESS = -15;

    /** The thread of the agent's core, and the garbage collector, which stops it. */
    private static final Set<String> CORE_THREADS = Set.of("flip-node", "VM Thread");

    /** Above the sockets of a hundred interfaces. */
    private static final int HIGH_DESCRIPTOR = 250;

    private HelperMain() {}

    public static void main(String[] arguments) {
        run(List.of(arguments), UnaryOperator.identity());
    }

    /** Runs the helper, and ends the process. Tests wrap the kernel to inject faults. */
    static void run(List<String> arguments, UnaryOperator<Kernel> wrapper) {
        // A service manager signals all processes, but the agent decides on the order.
        for (String signal : List.of("TERM", "INT", "HUP")) {
            Signals.on(signal, () -> {});
        }
        int exitCode = 1;
        try {
            if (arguments.equals(List.of("unpack"))) {
                JnaLoader.install();
                exitCode = 0;
            } else {
                exitCode = serve(wrapper.apply(NativeKernel.load()), arguments);
            }
        } catch (IOException e) {
            System.err.println("flip helper: " + e.getMessage());
        }
        Runtime.getRuntime().halt(exitCode);
    }

    /**
     * Raises the priority of all threads, the collector's too. Not before the JVM has started: that would starve the
     * agent while it releases.
     */
    private static void raisePriority(Kernel kernel, Log log) {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path thread : threads) {
                kernel.setpriority(Integer.parseInt(thread.getFileName().toString()), NICENESS);
            }
        } catch (IOException e) {
            log.warn("may be late on a busy host: give the agent CAP_SYS_NICE");
        }
    }

    private static boolean isChildOfAgent() {
        Optional<ProcessHandle> parent = ProcessHandle.current().parent();
        return parent.isPresent() && Long.toString(parent.get().pid()).equals(System.getenv("FLIP_AGENT_PID"));
    }

    private static int serve(Kernel kernel, List<String> arguments) throws IOException {
        Log bugs = Log.toStandardError(kernel, Log.INTERNAL_ERROR);
        Threads.setFailureHandler(failure -> bugs.warn(Throwables.getStackTraceAsString(failure)));
        if (arguments.size() == 2 && arguments.get(0).equals("driver")) {
            Log log = Log.toStandardError(kernel, "ip_driver");
            raisePriority(kernel, log);
            LineChannel agent = new LineChannel(kernel, log, 0, 1);
            if (isChildOfAgent()) {
                WatchThread.offer(kernel, agent);
            }
            DriverLock lock = DriverLock.open(kernel, Path.of(arguments.get(1)));
            // Linux closes the files of a killed process from the highest descriptor down, and some
            // sockets take 20 ms each. The agent waits for these two.
            kernel.fcntl(1, Kernel.F_DUPFD_CLOEXEC, HIGH_DESCRIPTOR);
            kernel.fcntl(lock.fd(), Kernel.F_DUPFD_CLOEXEC, HIGH_DESCRIPTOR);
            long parent =
                    ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(0L);
            BooleanSupplier isAgentBusy = () -> ProcFs.isAtWork(parent, CORE_THREADS::contains);
            return lock.acquire(agent) ? new AddressDriver(kernel, log, agent, lock, isAgentBusy).run() : 1;
        }
        if (arguments.equals(List.of("watch"))) {
            Log log = Log.toStandardError(kernel, "ip_watch");
            raisePriority(kernel, log);
            new Watch(kernel, log, new LineChannel(kernel, log, 0, 1)).run();
            return 0;
        }
        if (arguments.size() == 2 && arguments.get(0).equals("jobs")) {
            return JobSupervisor.serveAgent(kernel, Path.of(arguments.get(1)));
        }
        if (arguments.size() == 2 && arguments.get(0).equals("elect")) {
            return JobSupervisor.serveCandidate(kernel, arguments.get(1));
        }
        throw new IOException("usage: flip helper driver LOCK_FILE | watch | jobs LOCK_FILE | scripts LOCK_FILE");
    }
}
