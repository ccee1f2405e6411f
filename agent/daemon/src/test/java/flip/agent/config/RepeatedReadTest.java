package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.value.WatchedAddresses;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Datum;
import flip.systems.catalog.Document;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Work for each address is done once, because with thousands of them it would delay the renewal of the lease. */
class RepeatedReadTest {
    private static final ServerId SELF = new ServerId("a");

    private final ClusterSpec file = Fixtures.clusterSpec("""
            {"id": "a", "key": "k8Zq3vN1pXw7Lr5Tb9Yc2Hd6Jf0Gm4SaQe1Ui8Oo3Pk=",
             "servers": {"a": {"ip": "10.0.0.1", "port": 2200, "systems": ["ip"]}},
             "cluster": {"system": {"ip": {"driver": "ip_driver", "config": {"interface": "eth0"},
                                           "data": ["10.0.0.50", "10.0.0.51"]}}}}""");

    @Test
    void aNewRevisionWithTheSameSettingsIsNotParsedAgain() {
        assertThat(firstDatum(3)).isSameAs(firstDatum(2));
    }

    @Test
    void aScanOfTheHostDoesNotParseTheAddressesAgain() {
        assertThat(WatchedAddresses.all(file, SELF)).hasSize(2).isSameAs(WatchedAddresses.all(file, SELF));
    }

    private Datum firstDatum(long revision) {
        String text = Document.of(file, revision, file.revision(), (_, _) -> List.of(SELF))
                .configuration()
                .text();
        return new AgreedSpecReader(SELF).read(text).data().values().asList().getFirst();
    }
}
