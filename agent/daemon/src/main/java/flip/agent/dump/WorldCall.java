package flip.agent.dump;

import com.google.common.base.CaseFormat;
import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import flip.agent.os.TextSanitizer;
import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import flip.systems.World;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Run;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/** One call that a node made to its world. Its texts are made only when they are needed. */
record WorldCall(Method method, List<Object> arguments) {
    /** Calls that are shown only with the messages. */
    private static final List<String> ROUTINE = List.of("send", "hand-over");

    /** Most characters of an argument in a line. A checksum stands for the rest. */
    private static final int MAX_LENGTH = 150;

    /** Makes a world that only passes on each call. */
    static World world(Consumer<WorldCall> calls) {
        return (World) Proxy.newProxyInstance(
                World.class.getClassLoader(), new Class<?>[] {World.class}, (proxy, method, arguments) -> {
                    calls.accept(new WorldCall(method, List.of(arguments)));
                    return null;
                });
    }

    /** Makes the same call to another world. */
    void repeat(World world) {
        if (method.getName().equals("send")) { // Each heartbeat does this, and reflection is slow.
            world.send((ServerId) arguments.get(0), (Message) arguments.get(1));
            return;
        }
        try {
            method.invoke(world, arguments.toArray());
        } catch (InvocationTargetException e) {
            Throwables.throwIfUnchecked(e.getTargetException());
            throw new AssertionError("no call to a world has a checked exception", e);
        } catch (IllegalAccessException e) {
            throw new AssertionError("each method of a world is public", e);
        }
    }

    static boolean isRoutine(String line) {
        return ROUTINE.stream().anyMatch(name -> line.startsWith(name + " "));
    }

    /** Line for comparison, with a checksum in place of each long argument. */
    String line() {
        // A text may be cut within a surrogate pair. The file then has "?" for that half.
        return new String(text(WorldCall::brief).getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    /** Text for people. */
    String words() {
        return text(WorldCall::shown);
    }

    private String text(Function<Object, String> argument) {
        return CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_HYPHEN, method.getName())
                + " "
                + arguments.stream().map(argument).collect(Collectors.joining(" "));
    }

    private static String shown(Object argument) {
        if (argument instanceof PersistentState state) {
            return "incarnation "
                    + state.incarnation()
                    + ", known epoch "
                    + state.knownView().epoch()
                    + ", number";
        }
        return argument instanceof Notice notice ? notice.sentence() : argument.toString();
    }

    private static String brief(Object argument) {
        if (argument instanceof Message message) {
            return message.body().getClass().getSimpleName() + " " + checksum(Wire.encode(message));
        }
        if (argument instanceof PersistentState state) {
            return checksum(Wire.encodeState(state));
        }
        if (argument instanceof Run run) { // A takeover has thousands, and their full text is long.
            return run.id() + " " + run.verb() + " " + TextSanitizer.printable(run.system() + "/" + run.datum()) + " "
                    + Integer.toHexString(Objects.hash(
                            run.script(), run.configJson(), run.environment(), run.limit(), run.answerLimit()));
        }
        if (argument instanceof LastWillMessages will) {
            return will.driver() + " " + Maps.transformValues(will.messages(), WorldCall::brief);
        }
        // A record's own text is slow: Java generates its code at the first call, in a failover.
        String text = TextSanitizer.printable(shown(argument).replace('\n', ' ').replace('\r', ' '));
        return text.length() <= MAX_LENGTH
                ? text
                : text.substring(0, MAX_LENGTH) + "... " + checksum(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String checksum(byte[] bytes) {
        CRC32 sum = new CRC32();
        sum.update(bytes);
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }
}
