package flip.agent.dump;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.AgreedSpecReader;
import flip.agent.dump.Replay.Verdict;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessAnswer;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import flip.systems.health.LinkProbe;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recording can be replayed, and a dump with an error is refused. */
class ReplayTest {
    /** Enough to acquire all data, and some ticks. */
    private static final int SOME_STEPS = 60;

    /** For tests that change each byte. */
    private static final int FEW_STEPS = 6;

    @TempDir
    private Path folder;

    private final StepRecorder stepRecorder = new StepRecorder();
    private final List<String> told = new ArrayList<>();

    @Test
    void aReplayMakesTheSameCallsAsTheRecordedNode() throws Exception {
        new RecordedNode(stepRecorder, 17).runs(SOME_STEPS);

        Verdict verdict = replay(dump("somebody asked for it"));

        assertThat(verdict).as("%s", told).isEqualTo(Verdict.EQUAL);
        assertThat(told).first().asString().contains("server a", "seed 17", "asked for it");
        assertThat(told).anyMatch(line -> line.contains("run Run[") && line.contains("ALIVE"));
        assertThat(told).last().isEqualTo(SOME_STEPS + " steps: all calls are equal");
    }

    @Test
    void aDumpHasNoControlCharacters() throws Exception {
        String hostile = "a\033[H\007\u009b\u202e";
        RecordedNode alone = new RecordedNode(stepRecorder, 17);
        alone.runs(SOME_STEPS);
        alone.happens(new Event.Lost("s", "1", Step.DRIVER, hostile));
        Path file = dump(hostile);

        try (GZIPInputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .doesNotContainPattern("[\033\007\u009b\u202e]")
                    .containsPattern("> publish .*a.\\[H");
        }
        assertThat(replay(file)).as("%s", told).isEqualTo(Verdict.EQUAL);
    }

    @Test
    void aTextThatIsCutWithinACharacterIsNoDifference() throws Exception {
        String faces = Character.toString(0x1F600).repeat(100);
        for (String reason : List.of(faces, "x" + faces, faces.substring(0, 1))) {
            RecordedNode alone = new RecordedNode(stepRecorder, 17);
            alone.runs(SOME_STEPS);
            alone.happens(new Event.Lost("s", "1", Step.DRIVER, reason));
            Path file = dump("why");

            assertThat(replay(file)).as("%s", told).isEqualTo(Verdict.EQUAL);
            Files.delete(file);
        }
    }

    @Test
    void aNewNodeStartsAnEmptyRecording() throws Exception {
        new RecordedNode(stepRecorder, 17).runs(SOME_STEPS);
        new RecordedNode(stepRecorder, 18).runs(3);

        assertThat(replay(dump("why"))).isEqualTo(Verdict.EQUAL);
        assertThat(told).last().asString().startsWith("3 steps");
    }

    @Test
    void aStepWithoutAnEndIsTheLast() throws Exception {
        RecordedNode alone = new RecordedNode(stepRecorder, 17);
        alone.runs(SOME_STEPS);
        alone.begins(new Event.Leave());

        assertThat(replay(dump("I4: why"))).isEqualTo(Verdict.EQUAL);
        assertThat(told).anyMatch(line -> line.contains("Leave"));
        assertThat(told).last().asString().startsWith((SOME_STEPS + 1) + " steps");
    }

    @Test
    void anotherSeedMakesADifference() throws Exception {
        new RecordedNode(stepRecorder, 17).runs(SOME_STEPS);
        Path other = changed(dump("why"), text -> text.replace(" 17 ", " 18 "));

        assertThat(replay(other)).isEqualTo(Verdict.DIFFERENT);
        assertThat(told).anyMatch(line -> line.matches("step \\d+ differs:"));
        assertThat(told).anyMatch(line -> line.startsWith("  recorded: ") && line.contains("; persist "));
    }

    @Test
    void anExtraCallIsADifference() throws Exception {
        new RecordedNode(stepRecorder, 17).runs(SOME_STEPS);
        Path fewer = changed(dump("why"), text -> text.replaceFirst("> run [^\n]*\n", ""));

        assertThat(replay(fewer)).isEqualTo(Verdict.DIFFERENT);
    }

    @Test
    void afterALongRunOnlyTheLastStepsArePrintedAndNoneIsCompared() throws Exception {
        StepRecorder small = new StepRecorder(40_000);
        RecordedNode alone = new RecordedNode(small, 17);
        alone.runs(20_000);
        Path file = folder.resolve("long.dump.gz");
        write(small, file, "why");

        Verdict verdict = replay(file);

        assertThat(verdict).isEqualTo(Verdict.READ_ONLY);
        assertThat(Files.size(file)).isLessThan(80_000);
        assertThat(told).anyMatch(line -> line.matches("the first [1-9]\\d+ steps are missing.*"));
        assertThat(told).last().asString().matches("[1-9]\\d+ steps were printed, and none was.*");
    }

    @Test
    void aDumpThatIsCutOffIsRefused() throws Exception {
        new RecordedNode(stepRecorder, 17).runs(FEW_STEPS);
        byte[] whole = Files.readAllBytes(dump("why"));
        Path part = folder.resolve("part.dump.gz");

        for (int length = 0; length < whole.length; length++) {
            Files.write(part, Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> replay(part))
                    .as("the first %s of %s bytes", length, whole.length)
                    .isInstanceOf(DumpFormatException.class)
                    .hasMessageContaining(part.toString());
        }
        assertThat(told).isEmpty();
    }

    @Test
    void aDumpWithAWrongByteIsRefusedOrStillWhole() throws Exception {
        new RecordedNode(stepRecorder, 17).runs(FEW_STEPS);
        byte[] whole = Files.readAllBytes(dump("why"));
        Path wrong = folder.resolve("wrong.dump.gz");
        int refused = 0;

        for (int at = 0; at < whole.length; at++) {
            byte[] bytes = whole.clone();
            bytes[at] ^= 0x10;
            Files.write(wrong, bytes);
            try {
                // Some bytes of gzip's own header have no effect.
                assertThat(replay(wrong)).isEqualTo(Verdict.EQUAL);
            } catch (DumpFormatException e) {
                assertThat(e).hasMessageContaining(wrong.toString());
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(whole.length * 9 / 10);
    }

    @Test
    void aRefusalSaysWhatIsWrong() throws Exception {
        new RecordedNode(stepRecorder, 17).runs(SOME_STEPS);
        Path dump = dump("why");

        assertRefused(dump, "flip-dump 6", "flip-dump 1", "begins with \"flip-dump 1\", and not with \"flip-dump 6\"");
        assertRefused(dump, "ticked", "stopped", "at line 3: unknown event stopped");
        assertRefused(dump, "end " + SOME_STEPS, "end 1", "60 steps, and then \"end 1\"");
        assertRefused(dump, "end " + SOME_STEPS + "\n", "", "is cut off after line");
        assertRefused(dump, "end " + SOME_STEPS, "end 60\nend 60", "60 steps, and then \"end 60\"");
        assertRefused(dump, " 0 0\n", " 1 00 0\n", "at line 2: ");
        assertRefused(
                dump, "22servers", "22sorvers", "begins with a configuration that this version of flip cannot read");
        assertThatThrownBy(() -> replay(folder.resolve("nowhere")))
                .isInstanceOf(DumpFormatException.class)
                .hasMessageContaining("cannot be read");
    }

    @Test
    void eachKindOfEventIsReadAsItWasWritten() throws Exception {
        String text = "blanks, %41 + \"quotes\"\nand lines";
        List<Event> events = List.of(
                new Event.Ticked(),
                new Event.Persisted(7),
                new Event.Reported(ImmutableList.of(
                        new Event.Checked("ip", Fitness.UNFIT, text),
                        new Event.Checked("ip", Fitness.FIT, ""),
                        new Event.Checked("ip", Fitness.UNFIT, text))),
                new Event.RunEnded(8, new RunOutcome.Succeeded(Duration.ofMillis(3))),
                new Event.RunEnded(9, new RunOutcome.Failed(Duration.ZERO, text)),
                new Event.RunEnded(9, new RunOutcome.NotStarted(text)),
                new Event.RunEnded(9, new RunOutcome.Unleased(Duration.ZERO, text)),
                new Event.RunEnded(9, new RunOutcome.Cancelled(Duration.ofNanos(1))),
                new Event.Lost("a system", "", Step.DRIVER, text),
                new Event.Removed("a system", text),
                new Event.Finished("a system", text),
                new Event.LinksProbed(ImmutableList.of(new LinkProbe(
                        text, -1, ImmutableSortedSet.of("ip"), true, ImmutableSortedSet.of(new ServerId("a")), false))),
                new Event.RouterQueried(text, Optional.of("fe80::1")),
                new Event.AddressSought("a system", text, true),
                new Event.AddressProbed("a system", text, Optional.of(text)),
                new Event.Validated(3, ImmutableSortedSet.of("ip")),
                new Event.LocksChanged(ImmutableSortedSet.of("/db", text)),
                new Event.LeaderReturned(),
                new Event.Found("a system", text),
                new Event.Failed("a system", "", Step.SCRIPTS, text),
                new Event.Propose(7, text),
                new Event.ContactsFound(text),
                new Event.SendReport(
                        ImmutableList.of(new ServerId("a")),
                        new Message.PingReport(
                                ImmutableList.of(new Message.PingResult(-7, Message.PingResult.Verdict.SILENT)))),
                new Event.Probed(text, -7, Optional.of(text)),
                new Event.Probed(text, 7, Optional.empty()),
                new Event.FenceEnded(new Fence(text, new ServerId("b"), new Incarnation(1, 2)), true),
                new Event.Checked(text, Fitness.UNFIT, "no carrier"),
                new Event.Checked(text, Fitness.FIT, ""),
                new Event.Contested("a system", "a datum", text),
                new Event.LingerBegan("a system", "a datum", text),
                new Event.ConnectionsLeft("a system", "a datum", 7),
                new Event.LeaveAtOnce(),
                new Event.LeftRunning(ImmutableSortedSet.of(new DatumName("a system", "a datum"))),
                new Event.StopConfirmed(ImmutableSortedSet.of(new DatumName("a system", "a datum"))),
                new Event.DriverStarted(text),
                new Event.WitnessAnswered(new WitnessAnswer.Stored(1, text)),
                new Event.WitnessAnswered(new WitnessAnswer.Probed(2, true, false, true)),
                new Event.WitnessAnswered(new WitnessAnswer.Unknown(3, text)),
                new Event.WitnessAnswered(new WitnessAnswer.Found(4, new Handoff(View.NONE, text))),
                new Event.WitnessAnswered(new WitnessAnswer.Absent(5)),
                new Event.WitnessAnswered(new WitnessAnswer.Invalid(6, text)),
                new Event.WitnessAnswered(new WitnessAnswer.Written(7)),
                new Event.CarrierChanged(true, false),
                new Event.DriverReady(text),
                new Event.DriverEnded(text),
                new Event.WillTakenBack(text),
                new Event.ClockJumped(),
                new Event.InterfacesAwaited(ImmutableSortedSet.of("a system")),
                new Event.ConfigRead(text),
                new Event.Recover(ImmutableSortedSet.of(new ServerId("b+%41"), new ServerId("d")), 7),
                new Event.Leave());

        for (Event event : events) {
            StringWriter line = new StringWriter();
            DumpLineCodec.write(event, new PrintWriter(line));
            assertThat(line.toString()).doesNotContain("\n");
            assertThat(new DumpLineCodec(line.toString()).next(Event.class)).isEqualTo(event);
        }
        Set<Object> kinds = new TreeSet<>();
        events.forEach(event -> kinds.add(event.getClass().getSimpleName()));
        kinds.add("Received"); // Of a cluster, elsewhere.
        assertThat(kinds)
                .isEqualTo(DumpLineCodec.records(Event.class)
                        .map(Class::getSimpleName)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void thereIsNoDumpBeforeANodeStarts() {
        stepRecorder.stepBegins(new Moment(1), new Event.Ticked());
        stepRecorder.stepEnded();

        assertThatThrownBy(() -> stepRecorder.write(OutputStream.nullOutputStream(), "1", "a cause"))
                .isInstanceOf(IllegalStateException.class);
    }

    private Path dump(String cause) throws IOException {
        Path file = folder.resolve("a.dump.gz");
        write(stepRecorder, file, cause);
        return file;
    }

    private static void write(StepRecorder from, Path file, String cause) throws IOException {
        try (OutputStream out = PrivateFile.create(file)) {
            from.write(out, "a version", cause);
        }
    }

    private Verdict replay(Path file) throws DumpFormatException {
        return new Replay(file, AgreedSpecReader::new, false, told::add).run();
    }

    private interface Change {
        String of(String text);
    }

    private Path changed(Path file, Change change) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        String text;
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        String other = change.of(text);
        assertThat(other).isNotEqualTo(text);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(other.getBytes(StandardCharsets.UTF_8));
        }
        return Files.write(folder.resolve("changed.dump.gz"), packed.toByteArray());
    }

    private void assertRefused(Path file, String part, String other, String sentence) throws IOException {
        Path wrong = changed(file, text -> text.replaceFirst(part, other));
        assertThatThrownBy(() -> replay(wrong))
                .isInstanceOf(DumpFormatException.class)
                .hasMessageContaining(wrong.toString())
                .hasMessageContaining(sentence);
    }
}
