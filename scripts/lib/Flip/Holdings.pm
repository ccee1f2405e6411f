# The addresses that this driver holds, by system and datum, with their leases. Acquires and releases many at a time.
package Flip::Holdings;
use strict;
use warnings;
use Errno qw(EAGAIN EMFILE ENFILE ENOBUFS ENOMEM);
use Flip::Addresses;
use Flip::Announcements;
use Flip::Clock;
use Flip::Connections;
use Flip::KernelLease;
use Flip::Leaving;
use Flip::Lines;
use Flip::Nat;
use Flip::Nftables;
use Flip::Place;

use constant LONGEST_RESET => 10; # Milliseconds. After that the address goes, whatever connections are left.
use constant SHORTAGES => (EAGAIN, EMFILE, ENFILE, ENOBUFS, ENOMEM);

sub new {
    my ($class, $tag) = @_;
    my $filter = eval { Flip::Nftables->new($tag) };
    my $no_filter = $@;
    # A shortage passes, and the next driver tries again. This one would have no kernel leases for as long as it runs.
    Flip::Lines::failed($no_filter =~ s/\n\z//r) if !$filter && grep { $! == $_ } SHORTAGES;
    my %until;
    # No packet filter sees an ARP announcement.
    my $is_leased = sub { my $end = $until{$_[0]{system}}; !defined $end || $end > Flip::Clock::now() };
    return bless {
        addresses => Flip::Addresses->new,
        announcements => Flip::Announcements->new(Flip::Announcements::AFTER_A_TAKE, 0, $is_leased),
        filter => $filter, no_filter => $no_filter, leaving => undef, kernel_lease => undef,
        held => {}, owner => {}, until => \%until,
    }, $class;
}

# Removes what a former driver with this lock has left under a kernel lease, and finds out what this host can do.
sub prepare {
    my ($self) = @_;
    $self->{addresses}->listen(Flip::Addresses::OF_LINKS);
    Flip::Connections::prepare();
    my $filter = $self->{filter} // return "this kernel has no nftables: $self->{no_filter}";
    my $lease = Flip::KernelLease->new($filter, $self->{until});
    my @tables = $filter->tables;
    my @left = map { $lease->left_in(@$_) } @tables;
    my @wrong = @left ? grep { $_ ne '' } $self->{addresses}->remove(@left) : ();
    Flip::Nat::end_connections(@left);
    Flip::Connections::end_the_rest(@left);
    # An address that is still there stays guarded. Nobody renews its lease, so nobody is served.
    warn "ip_driver: of a former driver: $_\n" for @wrong;
    $filter->transact(Flip::Nftables::delete_table(@$_)) for grep { !@wrong || !$lease->is_for_leases($_->[1]) } @tables;
    my $why_not = Flip::KernelLease::why_not($filter);
    $self->{kernel_lease} = $lease if $why_not eq '';
    my $leaving = Flip::Leaving->new($filter);
    # If an `nft` has just timed out, there is no time for another one before `hello`. HASTE then starts none.
    $self->{leaving} = $leaving if $leaving->prepare($filter->is_resting ? Flip::Nftables::HASTE : Flip::Nftables::PATIENCE);
    return $why_not;
}

sub is_empty { return !%{$_[0]{held}} }

sub of_system {
    my ($self, $system) = @_;
    return grep { $_->{system} eq $system } values %{$self->{held}};
}

sub everything { return values %{$_[0]{held}} }

# The systems of which something is held. They are asked for each time when the driver wakes.
sub systems {
    my ($self) = @_;
    return keys %{$self->{systems} //= {map { $_->{system} => 1 } $self->everything}};
}

sub named { return join "\0", @_ }

# Acquires each {system, datum, config}. Sets `wrong` in each, '' for success, and `unleased` if only the lease is missing.
sub take {
    my ($self, @asked) = @_;
    $_->{wrong} = $self->found_wrong($_) // '' for @asked;
    my @guarded = grep { $_->{place}{kernel_lease} && $self->{kernel_lease} } good(@asked);
    my %wrong = @guarded ? $self->{kernel_lease}->arm(map { $_->{place} } @guarded) : ();
    @$_{qw(wrong unleased)} = map { $_, $_ eq Flip::KernelLease::ENDED } $wrong{$_->{system}} for @guarded;
    $self->{kernel_lease}->clear_copies(map { $_->{place} } good(@asked)) if $self->{kernel_lease};
    $self->put_on(good(@asked));
    $self->forget(map { $_->{place} } grep { $_->{place} && !$self->{held}{named(@$_{qw(system datum)})} } @asked);
    return;
}

sub good { return grep { $_->{wrong} eq '' } @_ }

# Adds the addresses. Each counts as held from before the kernel is asked, because an answer may be lost. Only a list without
# the address ends that.
sub put_on {
    my ($self, @asked) = @_;
    my $held = $self->{held};
    my %new = map { $_ => 1 } grep { !$held->{$_} } map { named(@$_{qw(system datum)}) } @asked;
    $held->{named(@$_{qw(system datum)})} = $_->{place} for @asked;
    delete $self->{systems};
    my @wrong;
    my $answered = eval { @wrong = $self->{addresses}->take(map { $_->{place} } @asked); 1 };
    @wrong = ($@ =~ s/\n\z//r) x @asked unless $answered;
    return unless grep { $_ ne '' } @wrong;
    my $present = eval { $self->{addresses}->present };
    for my $each (@asked) {
        $each->{wrong} = shift @wrong;
        next if $each->{wrong} eq '';
        my $name = named(@$each{qw(system datum)});
        delete $held->{$name} if $new{$name} && $present && !$present->{$each->{place}->key};
        delete $self->{systems};
        $each->{wrong} = $each->{place}->no_interface if Flip::Place::name_of($each->{place}{index}) eq '';
    }
    return;
}

# Finds the place of a datum. Returns a reason against acquiring it, or nothing.
sub found_wrong {
    my ($self, $asked) = @_;
    my ($system, $datum) = @$asked{qw(system datum)};
    my $place = eval { Flip::Place->read_datum($system, $datum, $asked->{config}) } // return $@ =~ s/\n\z//r;
    $place->{datum} = $datum;
    my $until = $self->{until}{$system};
    if (defined $until && $until <= Flip::Clock::now()) {
        $asked->{unleased} = 1;
        return "the lease of $system has ended";
    }
    return $place->no_interface unless $place->find_interface;
    if ($place->{kernel_lease} && $self->{kernel_lease}) {
        return "kernel_lease of $system: renew its lease first" unless defined $until;
        return "kernel_lease of $system: no packet of another host passes the interface $place->{interface}: choose another" if $place->{interface} eq 'lo';
    }
    my $name = named($system, $datum);
    my $owner = $self->{owner}{$place->key} // $name;
    return "$place->{address} on $place->{interface} is held as " . $owner =~ s/\0/ /r if $owner ne $name;
    my $former = $self->{held}{$name};
    if ($former && $former->key ne $place->key) {
        # A new configuration has another place for the datum.
        my ($wrong) = $self->release($former);
        $self->after_release;
        return $wrong if $wrong ne '';
    }
    $self->{owner}{$place->key} = $name;
    $asked->{place} = $place;
    return;
}

# Announces what was acquired. This comes after the answer, because nobody has to wait for it.
sub announce {
    my ($self, @places) = @_;
    $self->{announcements}->begin(Flip::Clock::now(), @places);
}

# Releases these places. Returns an error text for each, '' for success.
sub release {
    my ($self, @places) = @_;
    return unless @places;
    $self->{announcements}->end(@places);
    $self->drop(@places) if $self->{leaving};
    push @{$self->{connected}}, @places if Flip::Connections::reset_in_child(LONGEST_RESET, @places);
    my @wrong = $self->{addresses}->remove(@places);
    Flip::Nat::end_connections(@places);
    for my $place (map { $wrong[$_] eq '' ? $places[$_] : () } 0 .. $#places) {
        my $name = $self->{owner}{$place->key} // next;
        delete $self->{held}{$name};
        delete $self->{systems};
        push @{$self->{gone}}, $place;
    }
    return @wrong;
}

# Drops incoming packets for these places, except after the end of a lease. A change of the packet filter may have to wait for
# another one, and then there is no time for that.
sub drop {
    my ($self, @places) = @_;
    my $now = Flip::Clock::now();
    my @in_time = grep { ($self->{until}{$_->{system}} // $now + 1) > $now } @places;
    return unless @in_time;
    $self->{leaving}->drop(@in_time);
    $self->{to_lift} = 1;
}

# The rest of a release, for which nobody has to wait.
sub after_release {
    my ($self) = @_;
    Flip::Connections::end_the_rest(@{delete $self->{connected} // []}); # While the drop or the kernel lease silences them.
    $self->{leaving}->lift if $self->{leaving} && delete $self->{to_lift};
    $self->forget(@{delete $self->{gone} // []});
}

# The place where a datum is held. If it is not held: the place in its config, if the address is there. Otherwise nothing.
sub place_of {
    my ($self, $present, $asked) = @_;
    my $place = $self->{held}{named(@$asked{qw(system datum)})};
    return $place if $place;
    $place = eval { Flip::Place->read_datum(@$asked{qw(system datum config)}) };
    if (!$place) {
        $asked->{wrong} = $@ =~ s/\n\z//r;
        return;
    }
    if (!$place->find_interface) {
        $asked->{wrong} = $self->still_on($present, $place);
        return;
    }
    return unless $present->{$place->key};
    my $owner = $self->{owner}{$place->key};
    return defined $owner && $self->{held}{$owner} ? undef : $place;
}

# The error if the interface is missing, but another one has the address. It may be the same interface with a new name.
sub still_on {
    my ($self, $present, $place) = @_;
    for my $there (grep { $_->{bytes} eq $place->{bytes} } map { @$_ } values %$present) {
        my $owner = $self->{owner}{$there->key};
        next if defined $owner && $self->{held}{$owner};
        return "cannot look at the interface \"$place->{interface}\" of system \"$place->{system}\", and $place->{address} is on "
            . Flip::Place::name_of($there->{index}) . ': remove it there by hand';
    }
    return '';
}

# Releases each {system, datum, config}, and sets `wrong` in each, '' for success. A datum that is not here costs one look.
sub give_back {
    my ($self, @asked) = @_;
    my $present = grep({ !$self->{held}{named(@$_{qw(system datum)})} } @asked) ? $self->{addresses}->present : {};
    my @some;
    for my $each (@asked) {
        $each->{wrong} = '';
        $each->{place} = $self->place_of($present, $each);
        push @some, $each if $each->{place};
    }
    my @wrong = $self->release(map { $_->{place} } @some);
    $_->{wrong} = shift @wrong for @some;
    return;
}

sub forget {
    my ($self, @places) = @_;
    my @owned = grep { defined delete $self->{owner}{$_->key} } @places;
    $self->{kernel_lease}->release(@owned) if @owned && $self->{kernel_lease};
}

# Sets the end of the lease for each of these systems. Returns error texts about the kernel leases, by system.
sub renew {
    my ($self, %until) = @_;
    @{$self->{until}}{keys %until} = values %until;
    my $lease = $self->{kernel_lease} // return;
    my %wrong = $lease->arm;
    $lease->clear_copies($self->everything) unless $self->is_empty;
    return %wrong;
}

# A renewal was refused. A system that never had a lease then counts as one whose lease has ended.
sub without_lease {
    my ($self, $system) = @_;
    $self->{until}{$system} //= 0;
    return;
}

# Whether the kernel reported a change of an address that is held.
sub changed {
    my ($self) = @_;
    my $matters;
    return $self->{addresses}->changed(
        sub { $self->{held}{$self->{owner}{$_[0]} // ''} },
        sub { $matters //= {map { $_->{index} => 1 } $self->beside_others}; $matters->{$_[0]} },
    );
}

sub sockets { return $_[0]{addresses}->sockets }

# The addresses that are held but gone: somebody removed them, or the kernel calls them duplicates. Returns a list that has
# each only once, or nothing if the kernel gives no list.
sub lost {
    my ($self) = @_;
    return [] if $self->is_empty;
    my $present = eval { $self->{addresses}->present };
    if (!$present) {
        warn "ip_driver: $@";
        return;
    }
    my @lost;
    for my $place ($self->everything) {
        my $there = grep { !$_->{duplicate} } @{$present->{$place->key} // []};
        if (!$there && !$place->{lost}) {
            push @lost, $place;
            $self->{announcements}->end($place);
        } elsif ($there && $place->{lost}) {
            $self->announce($place);
        }
        $place->{lost} = !$there;
    }
    $self->mend;
    return \@lost;
}

# The held addresses that a restart of the host's network may leave wrong: those with a subnet or with routes.
sub beside_others {
    my ($self) = @_;
    return grep { $_->{family} == 4 && ($_->{wanted} // 32) < 32 || @{$_->{routes} // []} } $self->everything;
}

# Repairs two effects of such a restart. A held address may have taken the subnet from the host's own address. And the kernel
# has deleted the routes of the interface.
sub mend {
    my ($self) = @_;
    my $now = Flip::Clock::now();
    my @leased = grep { !$_->{lost} && ($self->{until}{$_->{system}} // $now + 1) > $now } $self->beside_others;
    my @wrong = eval { $self->{addresses}->take(@leased) };
    warn 'ip_driver: ' . s/\n\z//r . "\n" for grep { $_ ne '' } @wrong, $@;
}

# Cleans up when everything is released and the driver ends.
sub close {
    my ($self) = @_;
    $self->after_release;
    return unless $self->{leaving};
    $self->{filter}->transact(Flip::Nftables::delete_table(Flip::Nftables::INET, $self->{leaving}{table}));
}

1;
