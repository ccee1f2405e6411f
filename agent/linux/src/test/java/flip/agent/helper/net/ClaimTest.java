package flip.agent.helper.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Packets that anybody may have made, as the address watch reads them. */
class ClaimTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String NOTHING = "-";
    private static final String MAC = "020000000007";
    private static final String ADDRESS = "0a000009";
    private static final String ARP = "0001080006040001" + MAC + ADDRESS + "000000000000" + ADDRESS;

    private static final String SOURCE = "20010db8000000000000000000000003";
    private static final String TARGET = "20010db8000000000000000000000009";
    private static final String HEADER = "60000000LLLL3aff" + SOURCE + "ff020000000000000000000000000001";
    private static final String FROM = "020000000005";

    private static String shown(Optional<Claim> claim) {
        return claim.map(it -> HEX.formatHex(it.address().getAddress())
                        + " "
                        + it.mac().replace(":", ""))
                .orElse(NOTHING);
    }

    private static String rivalInArp(String packet) {
        return shown(Claim.inArp(HEX.parseHex(packet)));
    }

    private static String rivalInIpv6(String packet) {
        return shown(Claim.inIpv6(HEX.parseHex(packet), Ethernet.macAt(HEX.parseHex(FROM), 0)));
    }

    private static String packet(String message) {
        return HEADER.replace("LLLL", "%04x".formatted(message.length() / 2)) + message;
    }

    private static String rivalInIcmp(String message) {
        return rivalInIpv6(packet(message));
    }

    private static String advertisement(String options) {
        return "8800000020000000" + TARGET + options;
    }

    private static String solicitation(String options) {
        return "8700000000000000" + TARGET + options;
    }

    @Test
    void anArpPacketClaimsItsSendersAddress() {
        assertThat(rivalInArp(ARP)).isEqualTo(ADDRESS + " " + MAC);
        assertThat(rivalInArp(ARP.replace("06040001", "06040002")))
                .as("a reply")
                .isEqualTo(ADDRESS + " " + MAC);
        assertThat(rivalInArp(ARP.replaceFirst("^0001", "0006"))).as("IEEE 802").isEqualTo(ADDRESS + " " + MAC);
        assertThat(rivalInArp(ARP + "00".repeat(18))).as("padded").isEqualTo(ADDRESS + " " + MAC);
        assertThat(rivalInArp(ARP.replace(MAC, "00005e000105")))
                .as("a virtual router")
                .isEqualTo(ADDRESS + " 00005e000105");
    }

    @Test
    void anythingElseInArpSaysNothing() {
        List<String> packets = List.of(
                "",
                ARP.substring(0, ARP.length() - 2),
                ARP.replaceFirst("^0001", "0020"),
                ARP.replace("0800", "86dd"),
                ARP.replace("0604", "0804"),
                ARP.replace("0604", "0610"),
                ARP.replace("06040001", "06040003"),
                ARP.replace("06040001", "06040008"),
                ARP.replaceFirst(ADDRESS, "00000000"),
                ARP.replace(MAC, "000000000000"),
                ARP.replace(MAC, "ffffffffffff"),
                ARP.replace(MAC, "01005e000001"));

        assertThat(packets.stream().map(ClaimTest::rivalInArp))
                .hasSameSizeAs(packets)
                .containsOnly(NOTHING);
    }

    @Test
    void anAdvertisementSaysWhoseItsTargetIs() {
        assertThat(rivalInIcmp(advertisement("0201" + MAC))).isEqualTo(TARGET + " " + MAC);
        assertThat(rivalInIcmp(advertisement("0101" + FROM + "0201" + MAC))).isEqualTo(TARGET + " " + MAC);
        assertThat(rivalInIcmp(advertisement(""))).as("unsaid").isEqualTo(TARGET + " " + FROM);
        assertThat(rivalInIcmp(advertisement("0e01000000000000")))
                .as("another option")
                .isEqualTo(TARGET + " " + FROM);
    }

    @Test
    void aSolicitationSaysWhoseItsSourceIs() {
        assertThat(rivalInIcmp(solicitation("0101" + MAC))).isEqualTo(SOURCE + " " + MAC);
        assertThat(rivalInIcmp(solicitation(""))).isEqualTo(SOURCE + " " + FROM);
    }

    @Test
    void anythingElseInIpv6SaysNothing() {
        String good = packet(advertisement("0201" + MAC));
        List<String> packets = List.of(
                "",
                good.replaceFirst("^60", "40"),
                good.replace("3aff", "11ff"),
                good.replace("3aff", "3afe"),
                good.replaceFirst("^600000000020", "600000000021"),
                good.replaceFirst("^600000000020", "600000000010"),
                packet("8600000020000000" + TARGET),
                packet("8801000020000000" + TARGET),
                packet("88000000200000" + TARGET.substring(2)),
                packet(advertisement("").replace(TARGET, "0".repeat(32))),
                packet(advertisement("").replace(TARGET, "ff02" + "0".repeat(28))),
                packet(advertisement("0200" + MAC)),
                packet(advertisement("0202" + MAC)),
                packet(advertisement("02")),
                packet(advertisement("0201ffffffffffff")),
                packet(advertisement("0201000000000000")),
                packet(advertisement("0e01000000000000".repeat(17))),
                packet(solicitation("0101" + MAC)).replace(SOURCE, "0".repeat(32)),
                packet(advertisement("")).replace(TARGET, "0".repeat(20) + "ffff" + ADDRESS));

        assertThat(packets.stream().map(ClaimTest::rivalInIpv6)).containsOnly(NOTHING);
        assertThat(Claim.inIpv6(HEX.parseHex(packet(advertisement(""))), Ethernet.UNSPECIFIED))
                .as("no MAC anywhere")
                .isEmpty();
    }

    @Test
    void anyPacketGivesNothingOrAnAddressAndAHost() {
        Random random = new Random(1);
        byte[] arp = HEX.parseHex(ARP);
        byte[] advertisement = HEX.parseHex(packet(advertisement("0201" + MAC)));
        List<String> rivals = new ArrayList<>();

        for (int count = 0; count < 10_000; count++) {
            rivals.add(rivalInArp(HEX.formatHex(mutated(arp, random))));
            rivals.add(rivalInIpv6(HEX.formatHex(mutated(advertisement, random))));
        }

        assertThat(rivals).allMatch(line -> line.matches("-|([0-9a-f]{8}|[0-9a-f]{32}) [0-9a-f]{12}"));
        assertThat(rivals).as("some are good still").anyMatch(line -> line.endsWith(MAC));
    }

    private static byte[] mutated(byte[] good, Random random) {
        byte[] changed = random.nextInt(4) == 0 ? Arrays.copyOf(good, random.nextInt(2 * good.length)) : good.clone();
        for (int times = random.nextInt(4); times > 0 && changed.length > 0; times--) {
            changed[random.nextInt(changed.length)] = (byte) random.nextInt(256);
        }
        return changed;
    }
}
