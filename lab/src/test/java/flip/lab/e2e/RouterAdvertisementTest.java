package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Any host on the link can renew the autoconfigured addresses of a server, thousands of times a
 * second. To the driver, that looks like {@code ip address replace} with a lifetime.
 */
@NeedsNamespaces
class RouterAdvertisementTest {
    private static final String RENEW =
            "sub renew { system qw(ip address replace fd66::1/64 dev eth0 nodad valid_lft 600 preferred_lft 600) }";

    @AutoClose private final DriverFixture fixture = new DriverFixture();

    private List<String> said(String... perl) {
        return fixture.host()
                .namespace()
                .run(
                        "perl",
                        "-I" + TwoHosts.script("lib"),
                        "-MFlip::Addresses",
                        "-e",
                        RENEW + String.join("\n", perl))
                .lines()
                .toList();
    }

    @Test
    void theKernelReportsOnlyTheOtherAddresses() {
        assertThat(
                        said(
                                "my $addresses = Flip::Addresses->new; $addresses->listen;",
                                "renew();",
                                "system qw(ip address add fd66::2 dev eth0 nodad preferred_lft 0);",
                                "system qw(ip address add 192.168.0.2 dev eth0 valid_lft 600 preferred_lft 600);",
                                "print Flip::Addresses::place_in($_->[2])->{address}, \"\\n\" for $addresses->{news}->heard;"))
                .contains("fd66::2", "192.168.0.2")
                .doesNotContain("fd66::1");
    }

    @Test
    void aLongListIsReadAlthoughEachReadingIsInterrupted() {
        assertThat(
                        said(
                                "my $addresses = Flip::Addresses->new;",
                                "my $index = Flip::Place::index_of('eth0');",
                                "$addresses->take(map { Flip::Place->found(6, pack('n x12 n', 0xfd10, $_), 128, $index, 'eth0') } 1 .. 2000);",
                                "my $received = \\&Flip::Netlink::received;",
                                "*Flip::Netlink::received = sub { renew(); $received->(@_) };",
                                "print scalar(grep { /fd10::/ } keys %{$addresses->present}), \"\\n\";"))
                .containsExactly("2000");
    }
}
