package flip.agent.cli.elect;

import flip.agent.cli.common.TextColors;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.os.ProcFs;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lends the terminal to the command, as a shell does. The command has its own process group, and only the foreground
 * group may read a terminal.
 *
 * <p>In a script or a pipeline, other programs need the terminal, too. There the command gets it only when it tries to
 * read: the kernel then stops it.
 */
final class Foreground {
    // asm-generic/signal.h
    private static final int SIGCONT = 18;
    private static final int SIGTSTP = 20;

    private final Kernel kernel;
    private final int command;
    private boolean lendAtOnce;

    /** The command is given by the id of its process group. */
    Foreground(Kernel kernel, int command) {
        this.kernel = kernel;
        this.command = command;
        lendAtOnce =
                self().filter(it -> it.group() == ProcessHandle.current().pid()).isPresent()
                        && TextColors.isTerminal(0)
                        && TextColors.isTerminal(1);
    }

    /** Call this regularly while the command runs. Does nothing without a terminal. */
    void update() throws ErrnoException {
        Optional<ProcFs.Status> self = self();
        if (self.isEmpty()) {
            return;
        }
        boolean stopped = isCommandStopped();
        if (self.get().foregroundGroup() == self.get().group()) {
            if ((stopped || lendAtOnce) && kernel.setForegroundGroup(command)) {
                lendAtOnce = false;
                resumeCommand();
            }
        } else if (stopped) { // By Ctrl-Z, or by a read in the background. The shell sees only us.
            takeBack();
            kernel.kill(0, SIGTSTP);
        }
    }

    /** Takes the terminal back, if the command has it. */
    void takeBack() {
        self().filter(it -> it.foregroundGroup() == command).ifPresent(it -> kernel.setForegroundGroup(it.group()));
    }

    /** Within one session, CONT may go to any user. */
    private void resumeCommand() throws ErrnoException {
        kernel.kill(-command, SIGCONT);
    }

    private boolean isCommandStopped() {
        return ProcessHandle.of(command).stream()
                .flatMap(first -> Stream.concat(Stream.of(first), ProcFs.descendants(first).stream()))
                .flatMap(process -> ProcFs.status(process).stream())
                .anyMatch(it -> it.stopped() && it.group() == command);
    }

    /** Returns the status of this process, if it has a terminal. */
    private static Optional<ProcFs.Status> self() {
        return ProcFs.status(ProcessHandle.current()).filter(it -> it.foregroundGroup() > 0);
    }
}
