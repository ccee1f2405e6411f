package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThatIOException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccountTest {
    @ParameterizedTest
    @CsvSource({"flip-unknown, no such user", "root:flip-unknown, no such group"})
    void anUnknownNameIsReported(String user, String reason) {
        assertThatIOException()
                .isThrownBy(() -> Account.lookUp(user))
                .withMessageContainingAll(user, reason, "Create it");
    }

    @ParameterizedTest
    @CsvSource({"1000, 0, does not run as root", "0, c0, CAP_KILL"})
    void aMissingPrivilegeIsNamed(String uid, String capabilities, String reason) {
        assertThatIOException()
                .isThrownBy(() -> Account.requirePrivileges("app", uid, capabilities))
                .withMessageContaining(reason);
    }
}
