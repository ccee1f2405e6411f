# Connections that NAT leads from an address to a container, or to another port. They have no socket on the address, and the
# kernel goes on serving them after the address is gone.
package Flip::Nat;
use strict;
use warnings;
use Errno ();
use Flip::Connections;
use Flip::Netlink;

use constant {
    GET => 1 << 8 | 1, DELETE => 1 << 8 | 2, NESTED => 0x8000,
    ORIGINAL => 1, STATUS => 3, ZONE => 18, STATUS_MASK => 26, # Attributes of a connection.
    ADDRESSES => 1, TO_IPV4 => 2, TO_IPV6 => 4,                # Those in its original direction.
    TRANSLATED => 0x20,                                        # In its status: the destination is changed.
};

# Ends the connections to these places, whose addresses were removed. Before that, the next packet would begin them again.
# A long table takes time. The child then goes on, and nobody waits for it.
sub end_connections {
    my @places = @_;
    return unless @places && is_in_use();
    my ($child, $ended) = Flip::Connections::in_child(sub { delete_all(@places) });
    warn "ip_driver: connections through NAT were not ended: this host may still serve them\n" if !defined $child || ($ended && $?);
}

# Whether this host tracks any connection. Otherwise a question would only load the kernel's modules.
sub is_in_use {
    open my $count, '<', '/proc/sys/net/netfilter/nf_conntrack_count' or return 0;
    return <$count> > 0;
}

sub delete_all {
    my %gone = map { $_->{bytes} => 1 } @_;
    my $translated = join '', map { Flip::Netlink::attribute($_, pack 'N', TRANSLATED) } STATUS, STATUS_MASK;
    my @requests;
    Flip::Netlink->new(Flip::Netlink::NETFILTER)->listed(GET, pack('x4') . $translated, sub {
        push @requests, map { deletion($_->[1], \%gone) } @_;
        return 1;
    });
    # One that has ended meanwhile is no error.
    die "the kernel keeps a connection\n" if grep { $_ && $_ != Errno::ENOENT } Flip::Netlink->new(Flip::Netlink::NETFILTER)->ask(@requests);
}

# The request that deletes a connection, if that goes to one of these addresses.
sub deletion {
    my ($connection, $gone) = @_;
    my $its = Flip::Netlink::attributes(substr $connection, 4);
    my $original = $its->{+ORIGINAL} // return;
    my $addresses = Flip::Netlink::attributes(Flip::Netlink::attributes($original)->{+ADDRESSES} // '');
    return unless $gone->{$addresses->{+TO_IPV4} // $addresses->{+TO_IPV6} // ''};
    my $zone = defined $its->{+ZONE} ? Flip::Netlink::attribute(ZONE, $its->{+ZONE}) : '';
    return [DELETE, 0, pack('a x3', $connection) . Flip::Netlink::attribute(ORIGINAL | NESTED, $original) . $zone];
}

1;
