package flip.agent.witness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import com.google.common.primitives.Bytes;
import flip.agent.net.KeyRing;
import flip.agent.net.NetworkEvent;
import flip.agent.net.OpenResult;
import flip.agent.net.Opener;
import flip.agent.net.Sealer;
import flip.membership.protocol.Handoff;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/**
 * Turns a handoff record into the text that a store keeps, and back.
 *
 * <p>The text is lines of Base64 (RFC 4648), each after a prefix. They make one sealed packet. That has the record's
 * name, a line feed, and the compressed content (RFC 1950). The name has the id of the cluster. So a record counts only
 * where it was stored, and neither a record nor a message passes for the other.
 */
final class HandoffCodec {
    /** Longest sealed record in bytes. Its text stays below the 64 KiB that a program may print. */
    static final int MAX_BYTES = 45_000;

    /** Tells the lines of a record from warnings. The two outputs of a program are read as one. */
    private static final String PREFIX = "flip1:";

    private static final int LINE_LENGTH = 960;

    private HandoffCodec() {}

    /** Returns the text of a record, without a final line feed; empty if it would be too long. */
    static Optional<String> encode(String name, Handoff handoff, KeyRing keys) {
        byte[] payload;
        try (InputStream compressed = new DeflaterInputStream(new ByteArrayInputStream(Wire.encodeHandoff(handoff)))) {
            payload = Bytes.concat(header(name), compressed.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (payload.length + Sealer.OVERHEAD_BYTES > MAX_BYTES) {
            return Optional.empty();
        }
        String text = Base64.getEncoder().encodeToString(new Sealer(keys, new SecureRandom()).seal(payload));
        return Optional.of(Splitter.fixedLength(LINE_LENGTH)
                .splitToStream(text)
                .map(line -> PREFIX + line)
                .collect(joining("\n")));
    }

    /** Returns whether a line that a program has printed is part of a record. */
    static boolean isPart(String line) {
        return line.startsWith(PREFIX);
    }

    /**
     * Reads a record. The lines may come from anybody.
     *
     * @throws IOException with a reason for people, if no server of this cluster made it for that name
     */
    static Handoff decode(String name, List<String> lines, KeyRing keys) throws IOException {
        byte[] payload = open(lines, keys);
        byte[] header = header(name);
        if (payload.length < header.length || !Arrays.equals(payload, 0, header.length, header, 0, header.length)) {
            throw new IOException("it was made for another cluster or name");
        }
        try (InputStream content =
                new InflaterInputStream(new ByteArrayInputStream(payload, header.length, payload.length))) {
            return Wire.decodeHandoff(content.readNBytes(Wire.MAX_MESSAGE_BYTES + 1));
        } catch (WireException e) {
            throw new IOException("this version of flip cannot read it: " + e.getMessage(), e);
        }
    }

    private static byte[] open(List<String> lines, KeyRing keys) throws IOException {
        String text = lines.stream()
                .filter(HandoffCodec::isPart)
                .map(line -> line.substring(PREFIX.length()))
                .collect(joining());
        OpenResult opened;
        try {
            opened = new Opener(keys).open(Base64.getDecoder().decode(text), MAX_BYTES);
        } catch (IllegalArgumentException e) {
            throw new IOException("it is damaged", e);
        }
        if (opened instanceof OpenResult.Payload payload) {
            return payload.bytes();
        }
        if (opened.equals(new OpenResult.Refused(NetworkEvent.REFUSED_UNKNOWN_KEY))) {
            throw new IOException("it was encrypted with a cluster key that this server lacks");
        }
        throw new IOException(
                opened.equals(new OpenResult.Refused(NetworkEvent.REFUSED_TOO_LONG))
                        ? "it is too long"
                        : "it is damaged or forged");
    }

    private static byte[] header(String name) {
        return (name + "\n").getBytes(UTF_8);
    }
}
