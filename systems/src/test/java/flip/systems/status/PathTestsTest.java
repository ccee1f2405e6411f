package flip.systems.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class PathTestsTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final ServerId C = new ServerId("c");

    private final Map<ServerId, PathTests> servers = Maps.toMap(List.of(A, B, C), PathTests::new);
    private Predicate<Message.PathTest> reachesC = test -> true;
    private Moment now = new Moment(0);
    private int longMessages;

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now = now.plus(PathTests.TICK);
            servers.forEach((id, server) -> server.nextTest(now, Sets.difference(servers.keySet(), Set.of(id)))
                    .ifPresent(to -> send(id, server, to)));
        }
    }

    private void send(ServerId from, PathTests sender, ServerId to) {
        for (Message.PathTest test : sender.test()) {
            longMessages += test.isLong() ? 1 : 0;
            if (!to.equals(C) || reachesC.test(test)) {
                sender.answered(now, to, Objects.requireNonNull(servers.get(to)).received(from, test));
            }
        }
    }

    @Test
    void allServersLearnWhomLongMessagesDoNotReachAndWhenTheyDoAgain() {
        run(60);
        assertThat(longMessages).isEqualTo(4 * 6);

        reachesC = test -> !test.isLong();
        run(32);
        assertThat(servers.values()).extracting(PathTests::broken).containsOnly(ImmutableSetMultimap.of(C, A, C, B));

        reachesC = test -> true;
        run(8);
        assertThat(servers.values()).allMatch(it -> it.broken().isEmpty());
    }

    @Test
    void aServerThatAnswersNothingHasAnotherProblem() {
        reachesC = test -> false;

        run(60);

        assertThat(servers.values()).allMatch(it -> it.broken().isEmpty());
    }
}
