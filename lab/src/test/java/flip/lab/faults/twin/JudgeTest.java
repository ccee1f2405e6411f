package flip.lab.faults.twin;

import static flip.lab.faults.twin.ThirdVote.ARBITER;
import static flip.lab.faults.twin.ThirdVote.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JudgeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            none=0-3    | none=0-13                           | OUTAGE
            none=0-3    | none=0-12.9                         | ''
            ''          | none=0-5 none=20-25                 | OUTAGE
            two=3-30    | none=0-14                           | ''
            ''          | lost=2                              | DISRUPTION
            ''          | FAULT.lb1=2                         | DISRUPTION
            moved       | lost=2                              | ''
            lost=2      | lost=2                              | ''
            FAULT.lb2=1 | FAULT.lb2=2                         | ''
            FAULT.lb2=1 | FAULT.lb1=2                         | DISRUPTION
            none=0-30   | none=0-15                           | SILENT_OUTAGE
            none=0-30   | none=0-14.9                         | ''
            none=0-30   | none=0-20 critical=10               | ''
            none=0-30   | none=0-20 critical=1                | SILENT_OUTAGE
            none=0-30   | none=0-20 off.lb1=0-30              | SILENT_OUTAGE
            none=0-30   | none=0-20 off.lb1=0-10 off.lb2=9-30 | ''
            two=1-2     | two=1-1.01                          | TWO_OWNERS
            """)
    void findingsFollowFromWhatWasSeen(String keepalived, String flip, String expected) {
        assertThat(kinds(Steps.outcome(ARBITER, "CRASH lb1 0 0", keepalived, flip)))
                .isEqualTo(expected);
    }

    @Test
    void anOwnerBehindASilentPortDoesNotCountAgainstKeepalived() {
        assertThat(kinds(Steps.outcome(ARBITER, "SILENT_PORT lb1 0 0", "two=3-30", "none=0-14")))
                .isEqualTo("OUTAGE");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GATEWAY | BLOCKED_HEARTBEATS lb1 0 0                       | two=1-2   | ''
            GATEWAY | BLOCKED_HEARTBEATS lb1 0 0                       | two=1-2.1 | TWO_OWNERS
            GATEWAY | SILENT_PORT lb1 0 0                              | two=5-30  | TWO_OWNERS
            GATEWAY | BLOCKED_HEARTBEATS lb1 0 0 + SILENT_PORT lb1 3 0 | two=5-31  | ''
            GATEWAY | BLOCKED_HEARTBEATS lb1 0 0 + SILENT_PORT lb1 3 0 | two=5-32  | TWO_OWNERS
            STORE   | BLOCKED_HEARTBEATS lb1 0 0 + SILENT_PORT lb1 3 0 | two=5-6   | TWO_OWNERS
            """)
    void onlyTheLimitOfTheGatewayAllowsTwoOwners(ThirdVote vote, String faults, String flip, String expected) {
        assertThat(kinds(Steps.outcome(vote, faults, "", flip))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CRASH lb2 0 0 + SILENT_PORT lb1 2 0              | off.lb2=0-30 won=lb1 | ''
            CRASH lb2 0 0 + SILENT_PORT lb1 2 0              | off.lb2=0-30         | SILENT_OUTAGE
            CRASH lb2 0 0 + CABLE lb1 2 0                    | off.lb2=0-30 won=lb1 | SILENT_OUTAGE
            CRASH lb2 0 0 + SILENT_PORT lb2 2 0              | off.lb2=0-30 won=lb1 | SILENT_OUTAGE
            BLOCKED_HEARTBEATS lb1 0 0 + SILENT_PORT lb1 2 0 | won=lb1              | SILENT_OUTAGE
            """)
    void onlyAWinnerBehindASilentPortNeedNotNoticeAnOutage(String faults, String flip, String expected) {
        assertThat(kinds(Steps.outcome(STORE, faults, "none=2-30", "none=2-30 " + flip)))
                .isEqualTo(expected);
    }

    private static String kinds(Outcome outcome) {
        return Joiner.on(' ').join(Lists.transform(Judge.findings(outcome), Finding::kind));
    }
}
