package flip.agent.election;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Utf8;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Longs;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import flip.membership.wire.Wire;
import flip.systems.election.ClientRequest;
import flip.systems.election.ElectionLimits;
import java.io.IOException;
import java.io.StringReader;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads one line of a program. Checks the types of its fields; the elector checks most bounds. */
final class RequestParser {
    /** Largest whole number that JavaScript keeps exactly. */
    private static final long MAX_NUMBER = (1L << 53) - 1;

    private static final int MAX_QUOTED_LENGTH = 32;
    private static final Pattern PROCESS = Pattern.compile("\\d{1,10}:\\d{1,20}");

    private final ListMultimap<String, JsonElement> fields;
    private final Consumer<String> exclusiveProcess;
    private final Set<String> known = new LinkedHashSet<>();

    private RequestParser(ListMultimap<String, JsonElement> fields, Consumer<String> exclusiveProcess) {
        this.fields = fields;
        this.exclusiveProcess = exclusiveProcess;
    }

    /**
     * Parses a line without its line feed.
     *
     * @param exclusiveProcess gets the process that a join names as exclusive
     * @throws ProtocolException if the line is no JSON object
     */
    static ClientRequest parse(byte[] line, Consumer<String> exclusiveProcess)
            throws ProtocolException, InvalidRequestException {
        if (!Utf8.isWellFormed(line)) {
            throw new ProtocolException("a line must be in UTF-8");
        }
        try {
            return new RequestParser(readObject(new String(line, UTF_8)), exclusiveProcess).request();
        } catch (IOException | JsonParseException e) {
            throw new ProtocolException("a line must be one JSON object, such as {\"op\":\"ping\",\"n\":1}");
        }
    }

    private static ListMultimap<String, JsonElement> readObject(String text) throws IOException {
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        if (reader.peek() != JsonToken.BEGIN_OBJECT) {
            throw new IOException("no object");
        }
        ImmutableListMultimap.Builder<String, JsonElement> fields = ImmutableListMultimap.builder();
        reader.beginObject();
        while (reader.hasNext()) {
            fields.put(reader.nextName(), JsonParser.parseReader(reader));
        }
        reader.endObject();
        if (reader.peek() != JsonToken.END_DOCUMENT) {
            throw new IOException("text after the object");
        }
        return fields.build();
    }

    private ClientRequest request() throws InvalidRequestException {
        String op = string("op");
        ClientRequest request = switch (op) {
            case "join" -> join();
            case "watch" -> new ClientRequest.Watch(number("ref"), string("path"));
            case "leave" -> new ClientRequest.Leave(number("ref"));
            case "ping" -> new ClientRequest.Ping(number("n"));
            default -> throw invalid("op must be join, watch, leave or ping");
        };
        for (String name : fields.keySet()) {
            if (!known.contains(name)) {
                throw invalid("%s has no field %s; its fields are %s"
                        .formatted(op, Ascii.truncate(name, MAX_QUOTED_LENGTH, "..."), String.join(", ", known)));
            }
        }
        return request;
    }

    private ClientRequest join() throws InvalidRequestException {
        return new ClientRequest.Join(
                number("ref"),
                string("path"),
                string("id"),
                string("value"),
                seconds("ttl", ElectionLimits.DEFAULT_TTL, EventEncoder.TTL_BOUNDS),
                seconds("grace", ElectionLimits.DEFAULT_GRACE, EventEncoder.GRACE_BOUNDS),
                secret(),
                token(),
                exclusive());
    }

    /** Returns the digest of the secret; 0 without one. The lowest bit is set, so that no digest is 0. */
    private long secret() throws InvalidRequestException {
        String secret = string("secret");
        return secret.isEmpty() ? 0 : Wire.digest(secret) | 1;
    }

    private long token() throws InvalidRequestException {
        String text = string("token");
        if (text.isEmpty()) {
            return 0;
        }
        return Optional.ofNullable(Longs.tryParse(text))
                .filter(it -> it > 0)
                .orElseThrow(() -> invalid("token must be the string that came with selected"));
    }

    private boolean exclusive() throws InvalidRequestException {
        String process = string("exclusive");
        if (process.isEmpty()) {
            return false;
        }
        if (!PROCESS.matcher(process).matches()) {
            throw invalid("exclusive must be your pid and start time, such as \"4711:123456\"");
        }
        exclusiveProcess.accept(process);
        return true;
    }

    /** Returns a string, which is empty if the field is missing. */
    private String string(String name) throws InvalidRequestException {
        if (field(name).orElse(new JsonPrimitive("")) instanceof JsonPrimitive value && value.isString()) {
            return value.getAsString();
        }
        throw invalid(name + " must be a string");
    }

    private long number(String name) throws InvalidRequestException {
        return field(name)
                .flatMap(RequestParser::wholeNumber)
                .orElseThrow(() -> invalid(name + " must be a whole number from 0 to " + MAX_NUMBER));
    }

    private Duration seconds(String name, Duration fallback, String bounds) throws InvalidRequestException {
        Optional<JsonElement> time = field(name);
        if (time.isEmpty()) {
            return fallback;
        }
        if (time.get() instanceof JsonPrimitive seconds && seconds.isNumber()) {
            return Duration.ofNanos(Math.round(seconds.getAsDouble() * 1e9));
        }
        throw invalid(bounds);
    }

    private Optional<JsonElement> field(String name) throws InvalidRequestException {
        known.add(name);
        if (fields.get(name).size() > 1) {
            throw invalid(name + " must be given only once");
        }
        return fields.get(name).stream().findFirst();
    }

    private static Optional<Long> wholeNumber(JsonElement element) {
        return element instanceof JsonPrimitive value && value.isNumber()
                ? Optional.ofNullable(Longs.tryParse(value.getAsString())).filter(it -> it >= 0 && it <= MAX_NUMBER)
                : Optional.empty();
    }

    private InvalidRequestException invalid(String message) {
        return new InvalidRequestException(
                fields.get("ref").stream().findFirst().flatMap(RequestParser::wholeNumber), message);
    }
}
