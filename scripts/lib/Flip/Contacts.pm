# The neighbours and TCP clients that any server knows. A contact is "ADDRESS,HARDWARE", or "ADDRESS,PORT,CLIENT,PORT".
package Flip::Contacts;
use strict;
use warnings;
use Socket qw(inet_ntop AF_INET AF_INET6);
use Flip::Connections;
use Flip::Netlink;
use Flip::Place;

use constant {
    PERIOD => 1000,         # Milliseconds between two looks.
    AGAIN => 30_000,        # Milliseconds after which a contact is shared again: messages get lost, and servers restart.
    CLIENT_LIFE => 120_000, # Milliseconds after which a connection counts as closed.
    MOST => 4096,           # Of neighbours, and of connections.
    LONGEST_LINE => 1000, MOST_LINES => 10,
    GET_NEIGHBOURS => 30, DESTINATION => 1, HARDWARE => 2, NO_ARP => 0x40,
};

sub new {
    my ($class, $lines) = @_;
    return bless {lines => $lines, interfaces => [], tickled => {}, neighbours => {}, clients => {}, shared => {}, look_at => 0}, $class;
}

# The time of the next look; nothing if there is nothing to share.
sub due_at {
    my ($self) = @_;
    return @{$self->{interfaces}} || %{$self->{tickled}} ? $self->{look_at} : ();
}

# Shares what is new on this host, and a part of the rest.
sub due {
    my ($self, $now) = @_;
    return if ($self->due_at // return) > $now;
    $self->{look_at} = $now + PERIOD;
    my @found = eval { ($self->own_neighbours, $self->own_clients) };
    warn "ip_watch: cannot list neighbours or connections: $@" if $@;
    $self->learn($now, @found);
    my $shared = $self->{shared} = {map { $_ => $self->{shared}{$_} // 0 } @found};
    my @due = sort { $shared->{$a} <=> $shared->{$b} } grep { $shared->{$_} <= $now } keys %$shared;
    for (1 .. MOST_LINES) {
        my $line = '';
        while (@due && length("$line $due[0]") <= LONGEST_LINE) {
            $shared->{$due[0]} = $now + AGAIN;
            $line .= ' ' . shift @due;
        }
        $self->{lines}->say("contacts$line") if $line;
    }
}

sub own_neighbours {
    my ($self) = @_;
    my %wanted = map { Flip::Place::index_of($_) => 1 } @{$self->{interfaces}} or return;
    my @found;
    for my $each (($self->{kernel} //= Flip::Netlink->new(Flip::Netlink::ROUTE))->list(GET_NEIGHBOURS, pack 'x12')) {
        my ($family, $index, $state) = unpack 'C x3 i S', $each->[1];
        my ($address, $mac) = @{Flip::Netlink::attributes(substr $each->[1], 12)}{+DESTINATION, +HARDWARE};
        next if !$wanted{$index} || $state & NO_ARP || length($mac // '') != 6;
        push @found, inet_ntop($family, $address) . ',' . unpack 'H12', $mac;
    }
    return @found;
}

sub own_clients {
    my ($self) = @_;
    my @places = values %{$self->{tickled}};
    my @found;
    while (my @some = splice @places, 0, Flip::Connections::MOST_CONDITIONS) {
        for my $family (AF_INET, AF_INET6) {
            ($self->{connections} //= Flip::Connections->new)->of($family, sub { push(@found, map { client($family, $_) } @_) < MOST }, @some);
        }
    }
    return @found;
}

# The contact for the kernel's id of a connection. A socket for IPv6 may speak IPv4.
sub client {
    my ($family, $id) = @_;
    my ($port, $its_port, @addresses) = unpack $family == AF_INET ? 'n n a4 x12 a4' : 'n n a16 a16', $id;
    my ($ours, $its) = map { inet_ntop($family, $_) =~ s/^::ffff:(?=.*\.)//r } @addresses;
    return "$ours,$port,$its,$its_port";
}

# Notes contacts. Of too many, the oldest are forgotten.
sub learn {
    my ($self, $now, @contacts) = @_;
    $self->{tr/,// == 1 ? 'neighbours' : 'clients'}{$_} = $now for grep { /^[^,]+,(?:[0-9a-f]{12}|\d+,[^,]+,\d+)$/ } @contacts;
    for my $known (grep { keys %$_ > MOST } @$self{qw(neighbours clients)}) {
        my @oldest = sort { $known->{$a} <=> $known->{$b} } keys %$known;
        delete @$known{splice @oldest, 0, @oldest - MOST * 7 / 8};
    }
}

# [address, hardware address] of each neighbour, the latest first.
sub neighbours {
    my $known = $_[0]{neighbours};
    return map { [split /,/] } sort { $known->{$b} <=> $known->{$a} } keys %$known;
}

# [port, client, its port] of each connection of an address.
sub clients {
    my ($self, $now, $address) = @_;
    my $known = $self->{clients};
    return map { [(split /,/)[1 .. 3]] } grep { index($_, "$address,") == 0 && $known->{$_} > $now - CLIENT_LIFE } keys %$known;
}

1;
