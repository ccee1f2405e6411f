package flip.agent.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import flip.membership.protocol.Message;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.election.PacketCodec;
import flip.systems.election.Update;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the fuzz targets without a fuzzer: on all kept inputs, and on some changes of them. */
@Tag("slow")
class FuzzTest {
    /** Another seed would try other changes. {@code bin/fuzz} tries those that reach new code. */
    private static final long SEED = Long.getLong("flip.fuzz.seed", 1);

    @ParameterizedTest
    @EnumSource
    void keptInputsDoNoHarm(Target target) throws IOException {
        List<Path> corpus = target.corpus();

        assertThat(corpus).isNotEmpty();
        for (Path file : corpus) {
            give(target, Files.readAllBytes(file), file.getFileName().toString());
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extras")
    void changedInputsDoNoHarm(Target target) throws IOException {
        List<byte[]> corpus = new ArrayList<>();
        for (Path file : target.corpus()) {
            corpus.add(Files.readAllBytes(file));
        }
        for (int number = 0; number < target.tries(); number++) {
            long seed = SEED + number;

            byte[] input = changed(corpus, target.longest(), new SplittableRandom(seed));

            give(target, input, "seed " + seed);
        }
    }

    /** After a change of the format, the kept inputs would otherwise only be refused. */
    @Test
    void eachKindOfInputIsKeptInThePresentFormat() throws IOException {
        Set<Class<?>> kinds = new LinkedHashSet<>();
        for (Path file : Target.WIRE.corpus()) {
            message(Files.readAllBytes(file)).ifPresent(kinds::add);
        }

        assertThat(kinds)
                .containsAll(Stream.of(Message.Body.class, Message.Report.class)
                        .flatMap(it -> Stream.of(it.getPermittedSubclasses()))
                        .filter(Class::isRecord)
                        .toList());
        assertThat(Target.WIRE.corpus()).anyMatch(FuzzTest::isPromise);
        assertThat(Target.PROMISE.corpus()).anyMatch(FuzzTest::isPromise);
    }

    @Test
    void eachKindOfUpdateIsKeptInThePresentFormat() throws IOException, WireException {
        Set<Class<?>> kinds = new LinkedHashSet<>();
        for (Path file : Target.PACKETS.corpus()) {
            if (!file.endsWith("grant-without-token")) {
                PacketCodec.decode(Files.readAllBytes(file)).updates().forEach(it -> kinds.add(it.getClass()));
            }
        }

        assertThat(kinds).contains(Update.class.getPermittedSubclasses());
    }

    private static Optional<Class<?>> message(byte[] bytes) {
        try {
            return Optional.of(Wire.decode(bytes).body().getClass());
        } catch (WireException e) {
            return Optional.empty();
        }
    }

    private static boolean isPromise(Path file) {
        try {
            return Wire.decodeState(Files.readAllBytes(file)).incarnation() > 0;
        } catch (WireException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void give(Target target, byte[] input, String which) {
        try {
            target.isGiven(input);
        } catch (RuntimeException | Error e) {
            fail(which + " of " + target + ": " + HexFormat.of().formatHex(input), e);
        }
    }

    /** Makes an input of parts of one or two others, with a few bytes changed, or of any bytes. */
    private static byte[] changed(List<byte[]> corpus, int longest, SplittableRandom random) {
        byte[] one = corpus.get(random.nextInt(corpus.size()));
        byte[] other = corpus.get(random.nextInt(corpus.size()));
        if (random.nextInt(8) == 0) {
            other = new byte[random.nextInt(longest)];
            random.nextBytes(other);
        }
        int from = random.nextInt(other.length + 1);
        int to = random.nextInt(one.length + 1);
        byte[] both = Arrays.copyOf(one, to + other.length - from);
        System.arraycopy(other, from, both, to, other.length - from);
        byte[] input = random.nextBoolean() ? both : one.clone();
        for (int left = input.length == 0 ? 0 : random.nextInt(6); left > 0; left--) {
            int place = random.nextInt(input.length);
            input[place] = (byte) (random.nextBoolean() ? random.nextInt() : input[place] ^ 1 << random.nextInt(8));
        }
        return Arrays.copyOf(input, Math.min(input.length, longest));
    }
}
