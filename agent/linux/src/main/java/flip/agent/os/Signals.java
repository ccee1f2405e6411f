package flip.agent.os;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Sets what happens at a signal of the operating system. The class is looked up by name, because the JDK has no
 * supported way. Every version so far has had this one.
 */
public final class Signals {
    /** Shortest time between two actions. It leaves the processor and the log to other work. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(250);

    private Signals() {}

    /**
     * Runs this action after the signal has arrived, on a thread of the system.
     *
     * @return false if the process was started with the signal ignored. Java cannot undo that
     */
    public static boolean on(String name, Runnable action) {
        Runnable once = oneAtATime(action);
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> receiver = Class.forName("sun.misc.SignalHandler");
            InvocationHandler invoked = (proxy, method, arguments) -> {
                once.run(); // The JDK calls only the handler's method `handle`.
                return null;
            };
            Method install = signal.getMethod("handle", signal, receiver);
            Object former = install.invoke(
                    null,
                    signal.getConstructor(String.class).newInstance(name),
                    Proxy.newProxyInstance(Signals.class.getClassLoader(), new Class<?>[] {receiver}, invoked));
            return !receiver.getField("SIG_IGN").get(null).equals(former);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this Java cannot handle signals", e);
        }
    }

    /**
     * Wraps an action so that one thread runs it, and at most one more waits. Java starts a thread for each signal. The
     * one that waits acts for all that came meanwhile.
     */
    static Runnable oneAtATime(Runnable action) {
        AtomicBoolean waiting = new AtomicBoolean();
        return () -> {
            if (waiting.compareAndSet(false, true)) {
                synchronized (waiting) {
                    waiting.set(false);
                    action.run();
                    LockSupport.parkNanos(MIN_INTERVAL.toNanos());
                }
            }
        };
    }
}
