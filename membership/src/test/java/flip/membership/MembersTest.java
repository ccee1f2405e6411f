package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembersTest {
    /** A peer with the key could otherwise fill the memory of each server. */
    @Test
    void madeUpServersHaveLimitedRoom() {
        Members members = new Members(new ServerId("a"), new Moment(0));
        members.add(new Moment(0), List.of(new ServerId("b")));

        for (int number = 0; number < 2 * View.MAX_SERVERS; number++) {
            members.addUnlisted(new Moment(0), new ServerId("x" + number));
        }

        assertThat(members.all()).hasSize(View.MAX_SERVERS);
        assertThat(members.find(new ServerId("b"))).isPresent();
    }
}
