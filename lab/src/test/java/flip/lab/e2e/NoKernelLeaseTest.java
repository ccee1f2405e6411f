package flip.lab.e2e;

import static flip.lab.e2e.DriverFixture.ADDRESS;
import static flip.lab.e2e.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The driver on a host that has no kernel leases. */
@NeedsNamespaces
class NoKernelLeaseTest {
    private static final String ALIVE = "alive ip %s %s".formatted(ADDRESS, GUARDED);

    @AutoClose private final DriverFixture fixture = new DriverFixture();

    /** The agent then starts another driver. The words of an error depend on the C library. */
    @Test
    void aShortageAtTheStartDoesNotPassForAKernelWithoutNftables() {
        String failing = "*Flip::Nftables::tables = sub { $! = Errno::%s(); die \"no\\n\" };";

        assertThat(fixture.start(fixture.changed(failing.formatted("ENOMEM"))).exitCode())
                .isNotZero();
        assertThat(fixture.start(fixture.changed(failing.formatted("EINVAL"))).next())
                .isEqualTo("hello 1 will kernel_lease=none");
    }

    @Test
    void aHostThatCannotSaysSoAndHoldsAddressesWithout() {
        assertHoldsWithout("*Flip::Nftables::program = sub { return };");
    }

    /** Answer of a kernel that has the socket of its packet filters, but not this filter. */
    @Test
    void aKernelWithoutNftablesHoldsAddressesWithout() {
        assertHoldsWithout(
                "my $list = \\&Flip::Netlink::list;",
                "*Flip::Netlink::list = sub {",
                "    $_[1] >> 8 != 10 or die \"the kernel does not list: Invalid argument\\n\";",
                "    return $list->(@_);",
                "};");
    }

    @Test
    void aKernelThatRefusesTheRulesHoldsAddressesWithout() {
        assertHoldsWithout(
                "*Flip::Nftables::run = sub {",
                "    return 'nft failed: Error: Could not process rule: Operation not supported';",
                "};");
    }

    private void assertHoldsWithout(String... change) {
        DriverSession driver = fixture.start(fixture.changed(change));

        assertThat(driver.next()).isEqualTo("hello 1 will kernel_lease=none");
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        driver.hangUp();

        assertThat(driver.exitCode()).isZero();
        assertThat(fixture.addresses()).isEmpty();
    }
}
