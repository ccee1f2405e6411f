# Announces addresses of this host on one Ethernet interface of Linux.
#
# IPv4: sends a gratuitous ARP request and a gratuitous ARP reply to all, because some routers believe only one of them. IPv6:
# sends an unsolicited neighbour advertisement with the override flag. Needs CAP_NET_RAW.
#
# For the main name of an interface, this file loads no modules, not even `warnings` and `constant`. Loading them takes
# longer than all the rest, and clients of an address that ip_up acquires wait for that.
package Flip::Announcer;
use strict;

sub AF_INET() { 2 }
sub AF_INET6() { 10 }
sub AF_PACKET() { 17 }
sub SOCK_DGRAM() { 2 }
sub SOCK_RAW() { 3 }
sub ETH_ARP() { 0x0806 }
sub ICMPV6() { 58 }
sub SIOCGIFNAME() { 0x8910 }
sub SIOCGIFFLAGS() { 0x8913 }
sub SIOCGIFHWADDR() { 0x8927 }
sub SIOCGIFINDEX() { 0x8933 }
sub IFF_LOOPBACK() { 0x8 }
sub IFF_NOARP() { 0x80 }
sub ARPHRD_ETHER() { 1 }
sub IPPROTO_IPV6() { 41 }
sub IPV6_MULTICAST_IF() { 17 }
sub IPV6_MULTICAST_HOPS() { 18 }
sub IPV6_MULTICAST_LOOP() { 19 }
sub ROUTER() { 0x80000000 }
sub OVERRIDE() { 0x20000000 }
sub MSG_DONTWAIT() { 0x40 } # An interface that sends nothing must not hold up the caller.
sub EAGAIN() { 11 }

# The packet socket for all interfaces. Closing one takes 15 ms, and the caller may have a lease to end meanwhile.
my $frames;

# Undefined for a loopback, which has no neighbours. Dies with one line if that cannot be found out.
sub new {
    my ($class, $interface) = @_;
    -d "/proc/sys/net/ipv4/conf/$interface" || (require Flip::Place) && Flip::Place::is_interface($interface)
        or die "interface: No such device\n";
    my $self = bless {interface => $interface}, $class;
    socket($self->{any}, AF_INET, SOCK_DGRAM, 0) or die "socket: $!\n";
    my $flags = unpack 'S', $self->asked(SIOCGIFFLAGS);
    return if $flags & IFF_LOOPBACK;
    $self->{silent} = $flags & IFF_NOARP || unpack('S', $self->asked(SIOCGIFHWADDR)) != ARPHRD_ETHER;
    $self->{index} = unpack 'i', $self->asked(SIOCGIFINDEX);
    return $self;
}

sub asked {
    my ($self, $what) = @_;
    my $question = pack 'a16 x24', $self->{interface};
    ioctl($self->{any}, $what, $question) or die "interface: $!\n";
    return substr $question, 16;
}

# Announces one address, given as 4 or 16 bytes. Dies with one line on failure.
sub announce {
    my ($self, $bytes) = @_;
    die "it is no Ethernet interface with ARP: the other side needs a route to the address\n" if $self->{silent};
    $self->{mac} = unpack 'x2 a6', $self->asked(SIOCGIFHWADDR); # A bond may have changed it.
    length $bytes == 4 ? $self->arp($bytes) : $self->advertise($bytes);
}

# Opens the sockets for one IP version. Callers may do so before the address is there.
sub prepare {
    my ($self, $v6) = @_;
    if ($v6) {
        $self->{wire} = $self->wire6;
    } elsif (!$frames) {
        socket(my $opened, AF_PACKET, SOCK_RAW, 0) or die "packet socket: $!\n";
        $frames = $opened;
    }
}

sub arp {
    my ($self, $bytes) = @_;
    $self->prepare(0);
    $self->frame(1, $bytes, "\0" x 6, $bytes);
    $self->frame(2, $bytes, $self->{mac}, $bytes);
}

# Asks whether another host has an address. An ARP probe (RFC 5227) changes no table of neighbours.
sub ask {
    my ($self, $bytes) = @_;
    $self->{mac} = unpack 'x2 a6', $self->asked(SIOCGIFHWADDR);
    $self->prepare(0);
    length $bytes == 4 ? $self->frame(1, "\0" x 4, "\0" x 6, $bytes) : $self->solicit($bytes);
}

# Announces an address to one neighbour, whose hardware address may be unknown. Even a host that ignores gratuitous ARP notes
# who asks for it.
sub greet {
    my ($self, $bytes, $neighbour, $mac) = @_;
    $self->{mac} = unpack 'x2 a6', $self->asked(SIOCGIFHWADDR);
    return $self->advertise($bytes, $neighbour) if length $bytes == 16;
    $self->prepare(0);
    $self->frame(1, $bytes, "\0" x 6, $neighbour, $mac);
    $self->frame(2, $bytes, $mac, $neighbour, $mac) if $mac;
}

# Sends an ARP packet with our hardware address, to one host or else to all.
sub frame {
    my ($self, $operation, $sender, $mac_asked, $asked, $one) = @_;
    my ($to, $mac) = ($one // "\xff" x 6, $self->{mac});
    my $frame = pack 'a6 a6 n n n C C n a6 a4 a6 a4', $to, $mac, ETH_ARP, 1, 0x0800, 6, 4, $operation, $mac, $sender, $mac_asked, $asked;
    my $where = pack 'S n i S C C a8', AF_PACKET, ETH_ARP, $self->{index}, 0, 0, 6, $to;
    return if defined send($frames, $frame, MSG_DONTWAIT, $where);
    die "send: $!\n" if $! != EAGAIN;
    # The frames for an interface that sends nothing have filled the socket.
    undef $frames;
    $self->prepare(0);
    defined send($frames, $frame, MSG_DONTWAIT, $where) or die "send: $!\n";
}

# A socket for ICMPv6 on this interface only.
sub wire6 {
    my ($self) = @_;
    socket(my $wire, AF_INET6, SOCK_RAW, ICMPV6) or die "raw socket: $!\n";
    setsockopt($wire, IPPROTO_IPV6, IPV6_MULTICAST_IF, pack('i', $self->{index})) or die "multicast interface: $!\n";
    setsockopt($wire, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, pack('i', 255)) or die "hop limit: $!\n";
    setsockopt($wire, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, pack('i', 0)) or die "multicast loop: $!\n";
    return $wire;
}

# Whether the kernel lets the address be used. After success this object announces no other address.
sub can_speak_from {
    my ($self, $bytes) = @_;
    return $self->{bound} = bind $self->{wire}, $self->here6($bytes);
}

# Sends type 136 with the override flag, and our hardware address. The kernel adds the checksum. The sender is the address
# itself, so an address that is not here cannot be announced.
sub advertise {
    my ($self, $bytes, $one) = @_;
    my $wire = $self->{bound} ? $self->{wire} : $self->wire6;
    $self->{bound} || bind($wire, $self->here6($bytes)) or return;
    my $flags = OVERRIDE | ($self->is_router ? ROUTER : 0);
    my $news = pack 'C C n N a16 C C a6', 136, 0, 0, $flags, $bytes, 2, 1, $self->{mac};
    defined send($wire, $news, MSG_DONTWAIT, at6($one // ipv6('ff02::1'), $self->{index})) or $one or die "send: $!\n";
}

# Sends type 135 to the hosts that may have the address. The kernel chooses another address of this host as the sender.
sub solicit {
    my ($self, $bytes) = @_;
    my $question = pack 'C C n N a16 C C a6', 135, 0, 0, 0, $bytes, 1, 1, $self->{mac};
    my $group = substr(ipv6('ff02::1:ff00:0'), 0, 13) . substr $bytes, 13;
    defined send($self->wire6, $question, MSG_DONTWAIT, at6($group, $self->{index})) or die "send: $!\n";
}

# An address of this host. A link-local one needs its interface.
sub here6 {
    my ($self, $bytes) = @_;
    return at6($bytes, (unpack('n', $bytes) & 0xffc0) == 0xfe80 ? $self->{index} : 0);
}

# Whether this host forwards. Clients drop their routes through a router that does not say that it is one.
sub is_router {
    my ($self) = @_;
    # The config may have an alternative name, and the kernel has files for the main one only.
    my $question = pack 'x16 i x20', $self->{index};
    ioctl($self->{any}, SIOCGIFNAME, $question) or return 0;
    my $name = unpack 'Z16', $question;
    open my $forwarding, '<', "/proc/sys/net/ipv6/conf/$name/forwarding" or return 0;
    return (readline($forwarding) // 0) > 0;
}

sub at6 {
    my ($to, $scope) = @_;
    return pack 'S n N a16 L', AF_INET6, 0, 0, $to, $scope;
}

sub ipv4 { return pack 'C4', split /\./, $_[0] }

sub ipv6 {
    my ($head, $tail) = split /::/, $_[0], 2;
    my @head = map { hex } split /:/, $head // '';
    my @tail = map { hex } split /:/, $tail // '';
    return pack 'n8', @head, (0) x (8 - @head - @tail), @tail;
}

1;
