package flip.agent.election;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.Problem;
import org.junit.jupiter.api.Test;

class ConnectionQuotaTest {
    private final ConnectionQuota quota = new ConnectionQuota();
    private long lastId;

    @Test
    void twoLeaksLeaveAShareForAThirdUser() {
        assertThat(connect("a", 1000)).isEqualTo(256);
        assertThat(connect("b", 1000)).isEqualTo(16);

        assertThat(connect("c", 15)).isEqualTo(15);

        assertThat(quota.problems()).map(it -> it.message().substring(0, 6)).containsExactly("user a", "user b");
    }

    @Test
    void manyUsersTogetherHaveABound() {
        int admitted = 0;
        for (int user = 0; user < 100; user++) {
            admitted += connect("u" + user, 4);
        }

        assertThat(admitted).isEqualTo(320);
        assertThat(quota.problems())
                .map(Problem::message)
                .containsExactly("the election socket takes at most 320 connections");
    }

    @Test
    void aClosedConnectionReturnsToTheShare() {
        connect("a", 256);

        quota.release(lastId);

        assertThat(quota.problems()).isEmpty();
        assertThat(connect("a", 2)).isEqualTo(1);
    }

    /** Returns how many of the connections are admitted. */
    private int connect(String user, int count) {
        int admitted = 0;
        for (int i = 0; i < count; i++) {
            lastId++;
            if (quota.tryAcquirePooled(lastId) || quota.tryAcquireReserved(lastId, user)) {
                admitted++;
            }
        }
        return admitted;
    }
}
