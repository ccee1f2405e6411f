package flip.systems.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import flip.membership.protocol.ClusterConfig;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.command.ConfigFilePolicy.ApplyDecision;
import flip.systems.placement.DocumentDraft;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that an operator applies. Each word of a file is one setting. */
class ConfigFilePolicyTest {
    private final ConfigFilePolicy policy =
            new ConfigFilePolicy(text -> Maps.toMap(Splitter.on(' ').split(text), path -> ""), Optional.empty());

    /** Version 5, in which a command has added the setting "manual". */
    private final ClusterSpec inForce = draft(DocumentDraft.first(file(4, "base")))
            .configureManually(file(5, "base manual"), List.of("manual"))
            .build("a colleague", "data add");

    @Test
    void onlyTheChangesByCommandThatAFileUndoesNeedForce() {
        ApplyDecision decision = policy.decideApply(file(0, "other"), inForce, true);

        assertThat(decision.changed()).containsExactly("base", "manual", "other");
        assertThat(decision.undone()).containsExactly("manual");
    }

    @ParameterizedTest
    @CsvSource({"true, base manual more, false", "false, base manual more, true", "false, base manual, false"})
    void anotherFileThanTheServersOwnIsAChangeByCommand(boolean isOwnFile, String text, boolean isManualChange) {
        assertThat(policy.decideApply(file(0, text), inForce, isOwnFile).isManualChange())
                .isEqualTo(isManualChange);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "from git,                true,  0, base manual,      ''",
        "with a counted version,  true,  6, base manual,      ''",
        "saved,                   true,  5, base manual,      manual",
        "saved and edited,        true,  5, base manual more, manual",
        "saved earlier,           true,  4, base manual more, manual",
        "saved and forced,        true,  5, base,             ''",
        "not the server's own,    false, 0, base manual more, manual more"
    })
    void protectionEndsOnlyByADeployedFile(
            String name, boolean isOwnFile, long version, String text, String protectedPaths) {
        ApplyDecision decision = policy.decideApply(file(version, text), inForce, isOwnFile);

        ClusterSpec next = decision.applyTo(draft(inForce), file(6, text)).build("root", name);

        assertThat(String.join(" ", next.revision().manualChanges().paths())).isEqualTo(protectedPaths);
    }

    private static DocumentDraft draft(ClusterSpec inForce) {
        return new DocumentDraft(inForce, Given.view(1, inForce, "flip", "flip1", "flip2"));
    }

    private static ClusterSpec file(long version, String text) {
        ClusterSpec base = Given.documented();
        ClusterConfig config = base.configuration();
        return new ClusterSpec(
                new ClusterConfig(version, text.hashCode(), config.quorum(), config.roster(), config.timing(), text),
                base.systems());
    }
}
