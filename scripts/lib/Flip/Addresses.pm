# The addresses on the interfaces of this host. Adds and removes many at a time, by netlink.
package Flip::Addresses;
use strict;
use warnings;
use Flip::Netlink;
use Flip::Place;

use constant {
    NEW => 20, DELETE => 21, LIST => 22, OF_ADDRESSES => 0x110,
    NEW_LINK => 16, OF_LINKS => 1,
    IFA_ADDRESS => 1, IFA_LOCAL => 2, IFA_LABEL => 3, IFA_CACHEINFO => 6, IFA_FLAGS => 8,
    FOREVER => 0xffffffff,
    NODAD => 0x02, DADFAILED => 0x08, DEPRECATED => 0x20, TENTATIVE => 0x40, NO_PREFIX_ROUTE => 0x200,
    AF_INET => 2, AF_INET6 => 10,
    EPERM => 1, ENOENT => 2, ESRCH => 3, EEXIST => 17, ENODEV => 19, EADDRNOTAVAIL => 99,
    ROUNDS => 3, # How often a removal is checked and repeated.
};

my %SCOPE = (site => 200, link => 253, host => 254);

sub new {
    my ($class) = @_;
    return bless {kernel => Flip::Netlink->new(Flip::Netlink::ROUTE)}, $class;
}

# The addresses that are there now, by key: a list of places, one for each prefix. The kernel does not use an `unusable` one.
# Those that flip brought are `ours`: they are deprecated. With places as arguments, only their addresses are listed.
sub present {
    my ($self, @places) = @_;
    my %wanted = map { $_->{bytes} => 1 } @places;
    my %present;
    for my $each ($self->{kernel}->list(LIST, pack('C C C C L', 0, 0, 0, 0, 0), \&essence)) {
        next if @places && !has_any_of($each->[1], \%wanted);
        my $place = place_in($each->[1]) // next;
        push @{$present{$place->key}}, $place;
    }
    return \%present;
}

# The prefix, the interface and the address in a message of the kernel. Nothing for an autoconfigured address: each router
# advertisement changes that, and the kernel then calls the whole list interrupted.
sub essence {
    my ($family, $prefix, $flags, $rest) = unpack 'C a C x a24', $_[0];
    return $family == AF_INET6 && !($flags & Flip::Netlink::PERMANENT) ? '' : $prefix . $rest;
}

# Whether a message of the kernel may be about one of these addresses. They are in its first two attributes. To read all
# attributes of thousands of messages would take a tenth of a second, and others need the processor.
sub has_any_of {
    my ($body, $wanted) = @_;
    my $bytes = ord $body == AF_INET ? 4 : 16;
    return $wanted->{substr $body, 12, $bytes} || (length $body >= 16 + 2 * $bytes && $wanted->{substr $body, 16 + $bytes, $bytes});
}

# The place in a message of the kernel.
sub place_in {
    my ($body) = @_;
    my ($family, $prefix, $flags, $scope, $index) = unpack 'C C C C L', $body;
    my $attributes = Flip::Netlink::attributes(substr $body, 8);
    my $bytes = $attributes->{+IFA_LOCAL} // $attributes->{+IFA_ADDRESS};
    return unless defined $bytes && ($family == AF_INET || $family == AF_INET6);
    $flags = unpack 'L', $attributes->{+IFA_FLAGS} if defined $attributes->{+IFA_FLAGS};
    my $place = Flip::Place->found($family == AF_INET ? 4 : 6, $bytes, $prefix, $index);
    $place->{unusable} = 1 if $flags & (DADFAILED | TENTATIVE);
    $place->{duplicate} = 1 if $flags & DADFAILED;
    $place->{ours} = 1 if $flags & DEPRECATED;
    return $place;
}

# Has the kernel report from now on when an address comes or goes, and with OF_LINKS also when an interface changes. If that
# fails, there are no reports.
sub listen {
    my ($self, $more) = @_;
    $self->{news} = eval { Flip::Netlink->new(Flip::Netlink::ROUTE, OF_ADDRESSES | ($more // 0)) };
}

sub sockets { return map { $_->{socket} } $_[0]{news} // () }

# Whether the kernel reported that a held place went, or that a lost one came back. A change of the host's own network counts
# only on interfaces where it matters. Reports cost no waiting. To list the addresses takes a lock, which a change of an
# interface may hold for seconds. The functions find the held place for a key, and say whether an interface matters.
sub changed {
    my ($self, $held, $matters) = @_;
    my $changed = 0;
    for my $message (map { $_->heard } $self->{news} // ()) {
        my ($type, $sequence, $body) = @$message;
        my $place = $type == NEW || $type == DELETE ? place_in($body) : undef;
        my $ours = $place && $held->($place->key);
        if ($ours) {
            $changed = 1 if $type == DELETE || $place->{duplicate} || $ours->{lost};
        } elsif ($type == NEW_LINK || ($place && !$place->{ours})) {
            $changed = 1 if $matters->($place ? $place->{index} : unpack 'x4 i', $body);
        }
        $changed = 1 if !$type;
    }
    return $changed;
}

# The addresses that are there now, as `present` lists them. Reports of the kernel keep the list up to date: to list thousands of
# addresses again and again would fill a processor.
sub followed {
    my ($self) = @_;
    my $news = $self->{news} or return $self->present;
    while (my @messages = $news->heard) {
        for my $message (@messages) {
            my ($type, $sequence, $body) = @$message;
            return $self->{followed} = $self->present if !$type; # Some reports were lost.
            my $place = place_in($body);
            if ($place && $self->{followed}) {
                my @others = grep { $_->{prefix} != $place->{prefix} } @{delete $self->{followed}{$place->key} // []};
                push @others, $place if $type == NEW;
                $self->{followed}{$place->key} = \@others if @others;
            }
        }
    }
    return $self->{followed} //= $self->present;
}

# Puts each address on its interface, with one prefix. Returns an error text for each, '' for success.
# An IPv4 address that is there with another prefix is never away: the kernel has it twice for a moment.
sub take {
    my ($self, @places) = @_;
    return unless @places;
    $self->leave_subnets(@places);
    my $present = $self->present(@places);
    my (@before, @after);
    for my $place (@places) {
        my @stale = grep { $_->{prefix} != $place->{prefix} || $_->{unusable} } @{$present->{$place->key} // []};
        $_->{interface} = $place->{interface} for @stale;
        push @{$_->{unusable} || $_->{family} == 6 ? \@before : \@after}, $_ for @stale;
    }
    $self->delete_all(@before);
    my @errors = $self->{kernel}->ask(map { request(NEW, Flip::Netlink::CREATE | Flip::Netlink::REPLACE, $_) } @places);
    $self->delete_all(@after);
    my @wrong = map { $errors[$_] ? problem('add', 'to', $places[$_], $errors[$_]) : '' } 0 .. $#places;
    $self->add_routes(\@places, \@wrong);
    return @wrong;
}

# Adds the routes that come with the addresses. Sets the error texts of those addresses that lack one.
sub add_routes {
    my ($self, $places, $wrong) = @_;
    for my $each ($self->change_routes(Flip::Route::NEW, map { $wrong->[$_] eq '' ? $places->[$_] : () } 0 .. $#$places)) {
        my ($place, $route, $error) = @$each;
        next if !$error || $error == EEXIST;
        my ($at) = grep { $places->[$_] == $place } 0 .. $#$places;
        $wrong->[$at] = problem("add the $route->{kind} \"$route->{text}\" of", 'to', $place, $error);
    }
}

# Removes these routes. The kernel has removed those of the main table already, together with the addresses.
sub remove_routes {
    my ($self, @places) = @_;
    for my $each ($self->change_routes(Flip::Route::DELETE, @places)) {
        my ($place, $route, $error) = @$each;
        next if !$error || $error == ESRCH || $error == ENOENT || $error == ENODEV;
        warn 'ip_driver: ' . problem("remove the $route->{kind} \"$route->{text}\" of", 'from', $place, $error) . "\n";
    }
}

# Returns [place, route, error number] for each route of these places.
sub change_routes {
    my ($self, $type, @places) = @_;
    my @routes = map { my $place = $_; map { [$place, $_] } @{$place->{routes} // []} } @places;
    my @errors = $self->{kernel}->ask(map { $_->[1]->request($type, $_->[0]) } @routes);
    return map { [@{$routes[$_]}, $errors[$_]] } 0 .. $#routes;
}

# Leaves the subnet of each IPv4 address to another address of this host, if there is one. Otherwise the host's own connections
# may come from the address that moves, after a restart of the network.
sub leave_subnets {
    my ($self, @places) = @_;
    $_->{prefix} = $_->{wanted} //= $_->{prefix} for @places;
    my @with_subnet = grep { $_->{family} == 4 && $_->{prefix} < 32 && !$_->{source} } @places or return;
    my @others = grep { $_->{family} == 4 && !$_->{ours} } map { @$_ } values %{$self->present};
    for my $place (@with_subnet) {
        # Somebody set this one by hand, and others may rely on its subnet.
        next if grep { $_->key eq $place->key } @others;
        $place->{prefix} = 32 if grep { $_->has_subnet_of($place) } @others;
    }
}

# Removes each address, with whatever prefix it is there. Returns an error text for each. '' means that the kernel, asked
# afterwards, does not list the address any more.
sub remove {
    my ($self, @places) = @_;
    my @errors = $self->delete_all(@places);
    my %wrong;
    for my $round (1 .. ROUNDS) {
        my $present = $self->present(@places);
        my @left = map { @{$present->{$_} // []} } keys %{{map { $_->key => 1 } @places}};
        my %left = map { $_->key => $_ } @left;
        %wrong = map { $left{$places[$_]->key} ? ($_ => $errors[$_]) : () } 0 .. $#places;
        last if !@left || $round == ROUNDS;
        $_->{interface} = name_of($_, @places) for @left;
        $self->delete_all(@left);
    }
    $self->remove_routes(@places);
    return map { exists $wrong{$_} ? problem('remove', 'from', $places[$_], $wrong{$_}) : '' } 0 .. $#places;
}

sub name_of {
    my ($left, @places) = @_;
    my ($place) = grep { $_->key eq $left->key } @places;
    return $place->{interface};
}

sub delete_all {
    my ($self, @places) = @_;
    return unless @places;
    for my $name (keys %{{map { $_->{family} == 4 && $_->{prefix} < 32 ? ($_->main_name => 1) : () } @places}}) {
        keep_secondaries($name);
    }
    my @errors = $self->{kernel}->ask(map { request(DELETE, 0, $_) } @places);
    return map { $_ == ENODEV || $_ == EADDRNOTAVAIL ? 0 : $_ } @errors;
}

sub request {
    my ($type, $flags, $place) = @_;
    my $v6 = $place->{family} == 6;
    my $scope = $SCOPE{!$v6 && ord($place->{bytes}) == 127 ? 'host' : $place->{scope} // ''} // 0;
    # No takeover can wait for duplicate address detection. The quorum has decided.
    my $header = pack 'C C C C L', $v6 ? AF_INET6 : AF_INET, $place->{prefix}, $v6 ? NODAD : 0, $scope, $place->{index};
    my $body = $header . Flip::Netlink::attribute(IFA_LOCAL, $place->{bytes}) . Flip::Netlink::attribute(IFA_ADDRESS, $place->{bytes});
    return [$type, $flags, $body] if $type != NEW;
    $body .= Flip::Netlink::attribute(IFA_LABEL, $place->label . "\0") if $place->{label} && !$v6;
    $body .= Flip::Netlink::attribute(IFA_FLAGS, pack 'L', NO_PREFIX_ROUTE | ($v6 ? NODAD : 0)) if $place->{noprefixroute};
    # Valid for ever, but never preferred: else the host's own IPv6 connections would come from this address, and break with it.
    $body .= Flip::Netlink::attribute(IFA_CACHEINFO, pack 'L4', 0, FOREVER, 0, 0) if !$place->{source};
    return [$type, $flags, $body];
}

# Keeps the other addresses of a subnet. Otherwise the kernel removes them together with the first one.
sub keep_secondaries {
    my ($name) = @_;
    for my $each ('all', $name) {
        open my $kept, '<', "/proc/sys/net/ipv4/conf/$each/promote_secondaries" or next;
        return if (readline($kept) // 0) > 0;
    }
    my $set = open my $file, '>', "/proc/sys/net/ipv4/conf/$name/promote_secondaries";
    $set &&= print {$file} "1\n";
    $set &&= close $file;
    warn "ip_driver: other addresses may leave $name with one of their subnet: set net.ipv4.conf.$name.promote_secondaries to 1\n"
        unless $set;
}

sub problem {
    my ($doing, $direction, $place, $error) = @_;
    my $what = "cannot $doing " . $place->with_prefix . " $direction $place->{interface}: ";
    return "${what}it is there again each time: somebody else puts it back" if !$error;
    $! = $error;
    my $advice = $error == EPERM ? '; run the agent as root or give it CAP_NET_ADMIN' : '';
    return "$what$!$advice";
}

1;
