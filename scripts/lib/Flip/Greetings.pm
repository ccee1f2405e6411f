# Tells single neighbours and TCP clients that an address is here now. The addresses take turns.
package Flip::Greetings;
use strict;
use warnings;
use Socket qw(inet_pton pack_sockaddr_in pack_sockaddr_in6 AF_INET AF_INET6 SOCK_RAW IPPROTO_TCP MSG_DONTWAIT);
use Flip::Announcer;

use constant {
    AT_ONCE => 8,   # Addresses that take turns. Each has a list of up to some thousand contacts.
    TICKLES => 100, # Clients in one turn.
    ACK => 0x5010,  # A header of five words, and the flag.
};

# The function may forbid to announce a place.
sub new {
    my ($class, $contacts, $addresses, $allowed) = @_;
    return bless {contacts => $contacts, addresses => $addresses, allowed => $allowed, queue => [], free_at => 0}, $class;
}

sub begin {
    my ($self, $place) = @_;
    push @{$self->{queue}}, {place => $place} if @{$place->{to}} || $place->{tickle};
}

sub end {
    my ($self, $place) = @_;
    @{$self->{queue}} = grep { $_->{place} != $place } @{$self->{queue}};
}

sub due_at { return @{$_[0]{queue}} ? $_[0]{free_at} : () }

sub due {
    my ($self, $now) = @_;
    return if $self->{free_at} > $now;
    my $turn = shift @{$self->{queue}} // return;
    my $place = $turn->{place};
    return if !$self->{allowed}->($place);
    $self->{free_at} = $now + $place->{pace};
    my $neighbours = $turn->{neighbours} //= [$self->neighbours($place)];
    my $clients = $turn->{clients} //= [$place->{tickle} ? $self->{contacts}->clients($now, $place->{address}) : ()];
    eval {
        $turn->{announcer} //= Flip::Announcer->new($place->{interface});
        $turn->{announcer}->greet($place->{bytes}, @{shift @$neighbours}) if @$neighbours;
        tickle($place, splice @$clients, 0, TICKLES) if @$clients;
        1;
    } or return warn "ip_watch: cannot tell the neighbours and clients of $place->{address}: $@";
    splice @{$self->{queue}}, @{$self->{queue}} < AT_ONCE ? scalar @{$self->{queue}} : AT_ONCE, 0, $turn if @$neighbours || @$clients;
}

# [address, hardware address if it is known] of each neighbour that `announce` lists, in bytes.
sub neighbours {
    my ($self, $place) = @_;
    my (@all, %seen);
    for my $to (@{$place->{to}}) {
        if ($to eq 'arp-cache') {
            push @all, $self->known($place);
        } elsif (my ($network, $length) = $to =~ m{^([\d.]+)/(2[2-9]|3[0-2])$}) {
            my $size = 1 << 32 - $length;
            my $first = unpack('N', bytes($place, $network) || next) & -$size;
            push @all, map { [pack 'N', $first + $_] } $size > 2 ? 1 .. $size - 2 : 0 .. $size - 1;
        } else {
            push @all, [bytes($place, $to)];
        }
    }
    return grep { $_->[0] && $_->[0] ne $place->{bytes} && !$seen{"@$_"}++ } @all;
}

# The shared neighbours, without those in a subnet that this host has on another interface only.
sub known {
    my ($self, $place) = @_;
    my %is_here;
    for my $own (grep { $_->{family} == $place->{family} } map { @$_ } values %{$self->{addresses}->followed}) {
        $is_here{$own->{prefix}}{unpack "B$own->{prefix}", $own->{bytes}} ||= $own->{index} == $place->{index};
    }
    return grep {
        my $address = $_->[0];
        my @subnets = map { $is_here{$_}{unpack "B$_", $address} // () } keys %is_here;
        !@subnets || grep { $_ } @subnets;
    } map { [bytes($place, $_->[0]), pack 'H12', $_->[1]] } $self->{contacts}->neighbours;
}

# An address in bytes; '' if it is not of the IP version of the place.
sub bytes {
    my ($place, $text) = @_;
    return inet_pton($place->{family} == 6 ? AF_INET6 : AF_INET, $text) // '';
}

# Sends each client an ACK with a wrong number. The client answers with the right one (RFC 5961), and this host, which does not
# know the connection, resets it. A client that cannot be reached times out, as it would anyway.
sub tickle {
    my ($place, @clients) = @_;
    my $v6 = $place->{family} == 6;
    my $at = sub { $v6 ? pack_sockaddr_in6(0, $_[0], $place->{index}) : pack_sockaddr_in(0, $_[0]) };
    socket(my $wire, $v6 ? AF_INET6 : AF_INET, SOCK_RAW, IPPROTO_TCP) or die "raw socket: $!\n";
    bind($wire, $at->($place->{bytes})) or die "bind: $!\n";
    for my $each (@clients) {
        my ($port, $client, $its_port) = @$each;
        my $to = bytes($place, $client) || next;
        my $header = pack 'n n N N n n', $port, $its_port, 0, 0, ACK, 1024;
        my $sum = IPPROTO_TCP + 20 + unpack '%32n*', $place->{bytes} . $to . $header;
        $sum = ($sum >> 16) + ($sum & 0xffff) while $sum >> 16;
        send $wire, $header . pack('n n', 0xffff - $sum, 0), MSG_DONTWAIT, $at->($to);
    }
}

1;
