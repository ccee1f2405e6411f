# Listens on one Ethernet interface for hosts that claim an address. Needs CAP_NET_RAW.
package Flip::Ear;
use strict;
use warnings;
use Errno qw(EAGAIN EINTR ENETDOWN);
use Flip::Announcer;
use Flip::Netlink;
use Flip::Rivals;

use constant {
    AF_PACKET => 17, SOCK_DGRAM => 2, MSG_DONTWAIT => 0x40,
    ETH_ARP => 0x0806, ETH_IPV6 => 0x86dd,
    TO_ANOTHER => 3, FROM_US => 4, # Types of packets. One for a VLAN that this host lacks counts as TO_ANOTHER, too.
    LONGEST => 2048,
    MOST_AT_ONCE => 256, # Packets in one go. Then the agent gets its turn.
};

# Undefined for an interface without neighbours. Dies with one line on failure.
sub new {
    my ($class, $interface) = @_;
    my $announcer = Flip::Announcer->new($interface) // return;
    my $index = $announcer->{index};
    return bless {announcer => $announcer, index => $index, sockets => {ETH_ARP, opened($index, ETH_ARP)}}, $class;
}

# Asks who has an address. All questions share one packet socket, because the kernel takes 20 ms to close one.
sub ask {
    my ($self, $bytes) = @_;
    $self->{announcer}->ask($bytes);
}

# Listens for IPv6, too, from now on.
sub hear_ipv6 {
    my ($self) = @_;
    $self->{sockets}{+ETH_IPV6} //= opened($self->{index}, ETH_IPV6);
}

sub opened {
    my ($index, $kind) = @_;
    # No protocol yet: first the filter, and the limit to this interface.
    socket(my $socket, AF_PACKET, SOCK_DGRAM, 0) or die "packet socket: $!\n";
    filter($socket, $kind);
    bind($socket, pack 'S n i S C C a8', AF_PACKET, $kind, $index, 0, 0, 0, '') or die "packet socket: $!\n";
    return $socket;
}

# A kernel filter for packets that may claim an address. All others then cost nothing here.
sub filter {
    my ($socket, $kind) = @_;
    my @arp = ([0x20, 0, 0, 14], [0x15, 1, 0, 0]); # If the sender has no address, go to the end.
    my @ipv6 = (
        [0x30, 0, 0, 6], [0x15, 0, 4, 58], # If the next header is not ICMPv6, go to the end.
        [0x30, 0, 0, 40], [0x15, 1, 0, 135], [0x15, 0, 1, 136], # Neighbour solicitation or advertisement.
    );
    Flip::Netlink::attach_filter($socket, $kind == ETH_ARP ? @arp : @ipv6, [0x06, 0, 0, LONGEST], [0x06, 0, 0, 0])
        or die "packet filter: $!\n";
}

sub sockets { return values %{$_[0]{sockets}} }

# The claims since the last call: [address, hardware address] each.
sub heard {
    my ($self) = @_;
    my @heard;
    for my $kind (keys %{$self->{sockets}}) {
        for (1 .. MOST_AT_ONCE) {
            my $sender = recv $self->{sockets}{$kind}, my $packet, LONGEST, MSG_DONTWAIT;
            next if !defined $sender && $! == EINTR;
            # An interface that is down is no error: nobody is heard there.
            last if !defined $sender && ($! == EAGAIN || $! == ENETDOWN);
            die "packet socket: $!\n" unless defined $sender;
            my ($passing, $length, $mac) = unpack 'x10 C C a8', $sender;
            next if $passing == TO_ANOTHER || $passing == FROM_US;
            $mac = substr $mac, 0, $length < 8 ? $length : 8;
            my @rival = $kind == ETH_ARP ? Flip::Rivals::in_arp($packet) : Flip::Rivals::in_ipv6($packet, $mac);
            push @heard, \@rival if @rival;
        }
    }
    return @heard;
}

1;
