package flip.agent.dump;

import com.google.common.base.CaseFormat;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.Message;
import flip.membership.protocol.PersistentState;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import java.io.PrintWriter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Words of one line of a dump, with a blank between them. A record is its name and its components, a collection its
 * size and its elements. So a new event needs no code here.
 */
final class DumpLineCodec {
    private static final Splitter BLANKS = Splitter.on(' ');
    private static final HexFormat HEX = HexFormat.of();

    /** Bytes that are written at once, because the longest messages have megabytes. */
    private static final int HEX_BYTES = 4096;

    /** Components of each kind of record. Java would look them up for each event. */
    private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

    private final Iterator<String> words;

    DumpLineCodec(String line) {
        this.words = BLANKS.split(line).iterator();
    }

    static void write(Object value, PrintWriter out) {
        switch (value) {
            case Message message -> writeHex(Wire.encode(message), out);
            case PersistentState state -> writeHex(Wire.encodeState(state), out);
            case Handoff handoff -> writeHex(Wire.encodeHandoff(handoff), out);
            case Duration duration -> out.print(duration.toNanos());
            case Record _ -> {
                out.print(name(value.getClass()));
                for (RecordComponent each : COMPONENTS.computeIfAbsent(value.getClass(), Class::getRecordComponents)) {
                    out.print(' ');
                    write(component(value, each), out);
                }
            }
            case Optional<?> optional -> write(optional.stream().toList(), out);
            case Collection<?> all -> {
                out.print(all.size());
                for (Object each : all) {
                    out.print(' ');
                    write(each, out);
                }
            }
            default -> out.print(URLEncoder.encode(value.toString(), StandardCharsets.UTF_8));
        }
    }

    private static void writeHex(byte[] bytes, PrintWriter out) {
        for (int at = 0; at < bytes.length; at += HEX_BYTES) {
            out.print(HEX.formatHex(bytes, at, Math.min(at + HEX_BYTES, bytes.length)));
        }
    }

    /** Returns the name of a record, such as {@code run-ended}. */
    private static String name(Class<?> kind) {
        return CaseFormat.UPPER_CAMEL.to(CaseFormat.LOWER_HYPHEN, kind.getSimpleName());
    }

    private static Object component(Object of, RecordComponent which) {
        try {
            return which.getAccessor().invoke(of);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(which + " is public", e);
        }
    }

    /**
     * Reads the next value.
     *
     * @throws IllegalArgumentException when flip never writes such words
     */
    <T> T next(Class<T> type) {
        try {
            return type.cast(next((Type) type));
        } catch (WireException | ReflectiveOperationException e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    private Object next(Type type) throws WireException, ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            return all((Class<?>) generic.getRawType(), generic.getActualTypeArguments()[0]);
        }
        String word = words.hasNext() ? words.next() : "";
        if (type == Message.class) {
            return Wire.decode(HEX.parseHex(word));
        } else if (type == PersistentState.class) {
            return Wire.decodeState(HEX.parseHex(word));
        } else if (type == Handoff.class) {
            return Wire.decodeHandoff(HEX.parseHex(word));
        } else if (type == Duration.class) {
            return Duration.ofNanos(Long.parseLong(word));
        } else if (type == long.class || type == Long.class) {
            return Long.parseLong(word);
        } else if (type == boolean.class) {
            return Boolean.valueOf(word);
        } else if (type instanceof Class<?> kind && kind.isEnum()) {
            return kind.getField(word).get(null);
        } else if (type == String.class) {
            return URLDecoder.decode(word, StandardCharsets.UTF_8);
        }
        Class<?> kind = (Class<?>) type;
        for (Class<?> each : records(kind).toList()) {
            if (name(each).equals(word)) {
                return record(each);
            }
        }
        throw new IllegalArgumentException("unknown " + name(kind) + " " + word);
    }

    /** Returns all records that a value of this type can be. */
    static Stream<Class<?>> records(Class<?> kind) {
        return kind.isSealed()
                ? Stream.of(kind.getPermittedSubclasses())
                        .flatMap(DumpLineCodec::records)
                        .distinct()
                : Stream.of(kind);
    }

    private Object record(Class<?> kind) throws WireException, ReflectiveOperationException {
        List<Class<?>> types = new ArrayList<>();
        List<Object> values = new ArrayList<>();
        for (RecordComponent each : kind.getRecordComponents()) {
            types.add(each.getType());
            values.add(next(each.getGenericType()));
        }
        return kind.getDeclaredConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
    }

    private Object all(Class<?> kind, Type of) throws WireException, ReflectiveOperationException {
        List<Object> all = new ArrayList<>();
        for (long left = next(Long.class); left > 0; left--) {
            all.add(next(of));
        }
        if (kind == ImmutableList.class) {
            return ImmutableList.copyOf(all);
        }
        return kind == Optional.class ? all.stream().findFirst() : ImmutableSortedSet.copyOf(all);
    }
}
