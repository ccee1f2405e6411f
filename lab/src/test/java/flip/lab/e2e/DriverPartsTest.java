package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of the driver of addresses, with a kernel and programs that only pretend. */
class DriverPartsTest {
    /** A kernel that has answered already: answer(sequence, [type, flags, body] ...). */
    private static final String ANSWERED =
            """
            use Flip::Netlink; use Socket;
            socketpair(my $driver, my $kernel, AF_UNIX, SOCK_DGRAM, 0) or die;
            my $netlink = bless {socket => $driver, sequence => 0}, 'Flip::Netlink';
            sub answer {
                my ($sequence, @messages) = @_;
                my $bytes = join '', map {
                    my ($type, $flags, $body) = @$_;
                    pack('L S S L L a*', 16 + length $body, $type, $flags, $sequence, 0, $body);
                } @messages;
                defined send $kernel, $bytes, 0 or die;
            }
            sub listed { print join(' ', map { $_->[1] } eval { $netlink->list(22, '') }), $@ =~ s/\\n//r, "\\n" }
            my ($ok, $no) = (pack('i', 0), pack('i', -4));
            """;

    @TempDir private Path folder;

    private List<String> said(String... acts) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("perl", "-w", "-I" + TwoHosts.script("lib"), "-e"));
        command.add(String.join("\n", acts));
        CommandResult ran =
                CommandResult.command(
                        Map.of("PATH", folder + ":" + CommandResult.usualPath()), command);
        assertThat(ran.exitCode()).as(ran.output()).isZero();
        return ran.output().lines().toList();
    }

    @Test
    void connectionsThatOutlastAReleaseAreReported() throws IOException {
        assertThat(
                        said(
                                "use Flip::Connections; use Flip::Place;",
                                "no warnings; my ($listed, $error, $warned);",
                                "$SIG{__WARN__} = sub { $warned = 'warned' };",
                                "*Flip::Netlink::new = sub { bless {}, 'Flip::Netlink' };",
                                "*Flip::Netlink::ask = sub { $error };",
                                "*Flip::Connections::of = sub { $_[2]->('x'); $listed };",
                                "*Flip::Connections::in_child = sub { $? = eval { $_[0]->(); 1 } ? 0 : 256; (1, 1) };",
                                "for ([1, 0], [1, Errno::ENOENT()], [1, Errno::EPERM()], [0, 0]) {",
                                "    ($listed, $error, $warned) = (@$_, 'silent');",
                                "    Flip::Connections::end_the_rest(Flip::Place->found(4, 'abcd', 32, 2));",
                                "    print \"$warned\\n\";",
                                "}"))
                .containsExactly("silent", "silent", "warned", "warned");
    }

    @Test
    void anAddressWhoseInterfaceGotAnotherNameIsNotGone() throws IOException {
        assertThat(
                        said(
                                "use Flip::Holdings;",
                                "my @there = map { Flip::Place->found(4, \"\\x0a\\0\\0\" . chr, 32, 1) } 1, 2;",
                                "sub Kernel::present { return {map { $_->key => [$_] } @there} }",
                                "my $holdings = bless {addresses => bless([], 'Kernel'), held => {}, owner => {}}, 'Flip::Holdings';",
                                "@$holdings{qw(held owner)} = ({\"a\\0b\" => $there[1]}, {$there[1]->key => \"a\\0b\"});",
                                "my $config = '{\"interface\": \"none0\"}';",
                                "my @asked = map { {system => 'ip', datum => \"10.0.0.$_\", config => $config} } 1 .. 3;",
                                "$holdings->give_back(@asked);",
                                "print \"$_->{wrong}.\\n\" for @asked;"))
                .containsExactly(
                        "cannot look at the interface \"none0\" of system \"ip\", and 10.0.0.1 is on lo: remove it there by hand.",
                        ".",
                        ".");
    }

    /** A queue that is full holds up no other interface. It is reported once, and tried again. */
    @Test
    void aFolderOfTheKernelsSettingsIsNoInterface() throws IOException {
        assertThat(
                        said(
                                "use Flip::Place;",
                                "print \"$_\\n\" for grep { Flip::Place::is_interface($_) } qw(all default lo/ . .. lo);"))
                .containsExactly("lo");
    }

    @Test
    void anInterfaceThatSendsNothingIsNotWaitedFor() throws IOException {
        assertThat(
                        said(
                                "my $tries = 0;",
                                "BEGIN { *CORE::GLOBAL::send = sub (*$$;$) {",
                                "    print \"waits\\n\" unless $_[2] & 0x40;",
                                "    $tries++; $! = 11;",
                                "    return;",
                                "} }",
                                "use Flip::Announcements; use Flip::Place;",
                                "no warnings;",
                                "my %asked = (0x8913, pack('S', 0x1043), 0x8927, pack('S a6', 1, 'abcdef'), 0x8933, pack 'i', 2);",
                                "*Flip::Place::is_interface = sub { 1 };",
                                "*Flip::Announcer::asked = sub { $asked{$_[1]} };",
                                "*Flip::Announcer::prepare = sub { };",
                                "*Flip::Announcer::wire6 = sub { socket my $wire, 10, 2, 0; $wire };",
                                "my $announcements = Flip::Announcements->new([300]);",
                                "my $ipv4 = Flip::Place->found(4, \"\\x0a\\0\\0\\1\", 32, 2, 'eth0');",
                                "my $ipv6 = Flip::Place->found(6, \"\\0\" x 15 . \"\\1\", 128, 2, 'eth1');",
                                "$_->{pace} = 20 for $ipv4, $ipv6;",
                                "$announcements->begin(1000, $ipv4, $ipv6);",
                                "$announcements->due(1300); $announcements->due(1400);",
                                "print \"$tries\\n\";"))
                .containsExactly(
                        "ip_driver: cannot announce 10.0.0.1 on eth0: send: Resource temporarily unavailable",
                        "ip_driver: cannot announce ::1 on eth1: send: Resource temporarily unavailable",
                        "6");
    }

    /**
     * To list them takes longer than there is time; and what is left of a list confuses no other.
     */
    @Test
    void connectionsAreResetWhileTheyAreListed() throws IOException {
        assertThat(
                        said(
                                "use Flip::Connections; use Flip::Place;",
                                "no warnings;",
                                "my ($now, $reset, %of) = (1000, 0);",
                                "*Flip::Clock::now = sub { $now };",
                                "*Flip::Netlink::new = sub { bless {sequence => 0}, 'Flip::Netlink' };",
                                // 7 datagrams of 300 connections on each socket, 4 ms for each.
                                "*Flip::Netlink::sent = sub { push @{$of{$_[0]}}, map { [20, $_[0]{sequence}, 'x' x 60, 2] } 1 .. 2100 };",
                                "*Flip::Netlink::received = sub {",
                                "    $now += 4;",
                                "    my @some = splice @{$of{$_[0]}}, 0, 300;",
                                "    return @some ? @some : [3, $_[0]{sequence}, '', 2];",
                                "};",
                                "*Flip::Netlink::ask = sub { my ($self, @some) = @_; $reset += @some; map { 0 } @some };",
                                "my $connections = Flip::Connections->new;",
                                "my $before = $now;",
                                "for (1, 2) {",
                                "    ($reset, $before) = (0, $now);",
                                "    $connections->reset_all(10, Flip::Place->found(4, \"\\x0a\\0\\0\\1\", 32, 2));",
                                "    print $reset, ' in ', $now - $before, \"\\n\";",
                                "}"))
                .containsExactly("600 in 12", "600 in 12");
    }

    /**
     * Another program that changes the packet filter at that time may take longer than the guard.
     */
    @Test
    void theEndOfALeaseAsksThePacketFilterForNothingBeforeTheAddressIsGone() throws IOException {
        String made =
                """
                use Flip::Driver; use Flip::Place;
                no warnings;
                sub Told::say { shift; print "@_\\n" }
                sub Told::write_on { }
                sub Kernel::remove { shift; print "removes\\n"; map { '' } @_ }
                sub Filter::drop { print "drops\\n" }
                sub Filter::lift { print "lifts\\n" }
                my $place = Flip::Place->found(4, "\\x0a\\0\\0\\1", 32, 2, 'eth0');
                @$place{qw(system datum)} = ('ip', '10.0.0.1');
                my $holdings = bless {
                    held => {"ip\\0a" => $place}, owner => {$place->key => "ip\\0a"}, leases => {}, until => {},
                    announcements => Flip::Announcements->new([]),
                    addresses => bless([], 'Kernel'), leaving => bless([], 'Filter'),
                }, 'Flip::Holdings';
                my $driver = bless {
                    lines => bless([], 'Told'), holdings => $holdings, ending => {}, silence => 40,
                }, 'Flip::Driver';
                """;

        assertThat(said(made, "$holdings->{until}{ip} = 1;", "$driver->end_systems(0, 'ip');"))
                .containsExactly("removes", "released ip");
        assertThat(said(made, "$driver->hear('1 down ip a {}');"))
                .containsExactly("drops", "removes", "1 ok", "lifts");
    }

    @Test
    void aKernelMessageAboutAHeldAddressLeadsToACheck() throws IOException {
        assertThat(
                        said(
                                ANSWERED,
                                "use Flip::Addresses;",
                                "my $addresses = bless {news => $netlink}, 'Flip::Addresses';",
                                "sub of { pack 'C C C C L S S a4', 2, 32, $_[1] // 0x20, 0, 7, 8, 2, \"\\x0a\\0\\0\" . chr $_[0] }",
                                "my @held = map { Flip::Place->found(4, \"\\x0a\\0\\0\" . chr, 32, 7) } 1, 2;",
                                "$held[1]{lost} = 1;",
                                "my $matters = sub { $_[0] == 7 };",
                                "my $find = sub { my ($key) = @_; (grep { $_->key eq $key } @held)[0] };",
                                "print $addresses->changed($find, $matters), \"\\n\";",
                                "answer(0, [20, 0, of(1)], [20, 0, of(3)], [21, 0, of(3)]);",
                                "print $addresses->changed($find, $matters), \"\\n\";",
                                "answer(0, [20, 0, of(3)]); answer(0, [21, 0, of(1)]);",
                                "print $addresses->changed($find, $matters), $addresses->changed($find, $matters), \"\\n\";",
                                "answer(0, [20, 0, of(2)]);",
                                "print $addresses->changed($find, $matters), \"\\n\";",
                                "answer(0, [20, 0, of(3, 0)]);",
                                "print $addresses->changed($find, $matters), \" of the host's own\\n\";",
                                "answer(0, [16, 0, pack 'x4 i', 8]);",
                                "print $addresses->changed($find, $matters), \" elsewhere\\n\";"))
                .containsExactly("0", "0", "10", "1", "1 of the host's own", "0 elsewhere");
    }

    @Test
    void aLostKernelMessageLeadsToACheck() throws IOException {
        assertThat(
                        said(
                                "my @errors = (4, 105, 11);",
                                "BEGIN { *CORE::GLOBAL::recv = sub (*\\$$$) { $! = shift @errors; return } }",
                                "use Flip::Addresses;",
                                "my $addresses = bless {news => bless {socket => 1}, 'Flip::Netlink'}, 'Flip::Addresses';",
                                "print $addresses->changed, \"\\n\";",
                                "@errors = (11);",
                                "print $addresses->changed, \"\\n\";"))
                .containsExactly("1", "0");
    }

    /** The kernel would load a module of that name. */
    @Test
    void anUnknownInterfaceIsNamedInNoIoctl() throws IOException {
        assertThat(
                        said(
                                "BEGIN { *CORE::GLOBAL::ioctl = sub { print unpack('Z16', $_[2]), \"\\n\"; 0 } }",
                                "use Flip::Place; use Flip::Announcer;",
                                "eval { Flip::Announcer->new('dccp') };",
                                "Flip::Place::index_of($_) for qw(dccp lo);"))
                .containsExactly("lo");
    }

    /** A client of a job may choose what the job prints. To split all of it took seconds. */
    @Test
    void ofTheOutputOfAllJobsOnly50LinesAndTheLastOnesAreLookedAt() throws IOException {
        assertThat(
                        said(
                                "my $written = 0;",
                                "BEGIN { *CORE::GLOBAL::syswrite = sub (*$;$$) { $written++ } }",
                                "use Flip::Jobs;",
                                "sub Lines::wait { 1 }",
                                "my $jobs = Flip::Jobs->new(bless({}, 'Lines'), 'tag');",
                                "$jobs->{until}{s} = 0;",
                                "for my $name (1 .. 3) {",
                                "    pipe my $output, my $its;",
                                "    print {$its} \"\\n\" x 60_000, \"last of $name\\nbegun\";",
                                "    close $its;",
                                "    $jobs->{jobs}{$name} = bless {name => $name, system => 's', rest => '', output => $output}, 'Flip::Job';",
                                "}",
                                "$jobs->pause;",
                                "print \"$written\\n\", map { \"$_->{last}, $_->{rest}\\n\" } @{$jobs->{jobs}}{1 .. 3};"))
                .containsExactly("50", "last of 1, begun", "last of 2, begun", "last of 3, begun");
    }
}
