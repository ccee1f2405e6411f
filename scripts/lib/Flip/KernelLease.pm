# The kernel leases of one driver. The kernel drops packets from and to a guarded address, unless the address
# is in a certain set. The kernel itself removes it from the set when the lease of its system ends. No process of ours has to
# be alive for that. All systems and interfaces share the tables: making a dozen takes longer than a short lease lasts.
#
# Linux answers for an address on every interface, and no kind of table sees all of that. So two tables of one name change together:
#
#   inet     IP packets on any interface, in a tunnel, or from this host. An element is an address.
#   arp      ARP packets that the kernel sends on any interface. An element is an address.
#
# Firewall tools save these tables, and restore them at any time. So they name no interface, which may be missing at boot. And they
# drop nothing on a host that does not have the address.
#
# A renewal that comes too late must never take effect, wherever this process may have paused. But the kernel knows only for
# how long an element shall live from now on, not until when. So there are two slots, of which one is in force:
#
# 1. The renewal fills the other slot, with a time to live that is a little shorter than the lease.
# 2. It looks at the clock. If step 1 took longer than that little, it starts again. Otherwise the kernel will remove the
#    elements before the lease ends.
# 3. A second transaction puts the slot into force. If this comes late, the kernel has emptied the slot already.
package Flip::KernelLease;
use strict;
use warnings;
use Flip::Clock;
use Flip::Nftables;
use Flip::Place;

use constant {
    ALLOWANCE => 4,   # Milliseconds that a renewal may take, and so the least that a lease ends early.
    PER_MILLISECOND => 125, # Addresses for which it may take one more. A second try would cost as much again.
    ENDED => 'the lease has ended',
    SHORTEST => 20,   # In the kernel's ticks, a shorter one could become 0, which means without end.
    ETHER_TYPES => [map { pack 'n', $_ } 0x0800, 0x0806, 0x86dd], # IPv4, ARP, IPv6: the only ones that are filtered.
    INET => Flip::Nftables::INET, ARP => Flip::Nftables::ARP,
};
use constant KINDS => (INET, ARP);

# `until` has the end of the lease for each system. The caller keeps it up to date.
sub new {
    my ($class, $filter, $until) = @_;
    return bless {
        filter => $filter, until => $until, slot => 'a', made => 0,
        table => "$filter->{tag}_leases2", spare => "$filter->{tag}_leases", # The names take turns: see `make`.
        guarded => {4 => {}, 6 => {}}, # The system of each element.
    }, $class;
}

# The element for this place: the number of its interface, and its address. The sets `places` keep these for the next driver.
sub element { return pack('L', $_[0]{index}) . $_[0]{bytes} }

# The addresses in these elements, without those that are in the hash. Adds them to it.
sub addresses_in {
    my $seen = shift;
    return grep { !$seen->{$_}++ } map { substr $_, 4 } @_;
}

# The kinds of tables that have sets for this version of IP.
sub kinds_for { return $_[0] == 4 ? KINDS : INET }

sub is_for_leases {
    my ($self, $table) = @_;
    return scalar grep { $_ eq $table } @$self{qw(table spare)};
}

# The places that a table of a former driver guards.
sub left_in {
    my ($self, $kind, $table) = @_;
    return if $kind != INET || !$self->is_for_leases($table);
    return map {
        my $family = $_;
        map {
            my ($index, $bytes) = unpack 'L a*';
            Flip::Place->found($family, $bytes, $family == 4 ? 32 : 128, $index, Flip::Place::name_of($index));
        } $self->{filter}->elements(INET, $table, "places$family");
    } 4, 6;
}

# The text of the tables. Neighbour discovery needs no rules: the kernel answers for an IPv6 address from that address.
sub text {
    my ($table) = @_;
    # Before and after NAT, so that an address which only leads to a container is guarded, too. Packets of other hosts pass there.
    # `input` and `output` need no `fib`, which may not know the addresses of a VRF.
    my ($to_here, $from_here) = map { "fib $_ type local" } qw(daddr saddr);
    return table("inet $table",
            [incoming => 'prerouting priority -300', $to_here, to4 => 'ip daddr', to6 => 'ip6 daddr'],
            [own => 'output priority -300', $to_here, own_to4 => 'ip daddr', own_to6 => 'ip6 daddr'],
            [outgoing => 'postrouting priority 300', $from_here, from4 => 'ip saddr', from6 => 'ip6 saddr'],
            [received => 'input priority -300', '', received4 => 'ip daddr', received6 => 'ip6 daddr'],
            [sent => 'output priority -300', '', sent4 => 'ip saddr', sent6 => 'ip6 saddr'])
        . join('', map { "add set inet $table places$_ { type mark . ipv${_}_addr; }\n" } 4, 6)
        . table("arp $table", [outgoing => 'output priority -300', '', says4 => 'arp saddr ip']);
}

# The text of one table. Each way is a chain: its name, its hook, a condition for the drop, and the fields that it looks up.
# The name of a field ends with its version of IP.
sub table {
    my ($name, @ways) = @_;
    my ($chains, %families) = ('');
    for (@ways) {
        my ($way, $hook, $condition, %field) = @$_;
        my $jumps = '';
        for my $each (sort keys %field) {
            my $family = substr $each, -1;
            $families{$family} = 1;
            $jumps .= "\t\t$field{$each} \@guarded$family goto $each\n";
            $chains .= "\tchain $each {\n"
                . join('', map { "\t\tmeta protocol \@$_ $field{$each} \@$_$family return\n" } qw(a b))
                . "\t\t$condition drop\n\t}\n";
        }
        $chains .= "\tchain $way {\n\t\ttype filter hook $hook;\n$jumps\t}\n";
    }
    my $sets = join '', map { "\tset $_ { type ether_type; }\n" } qw(a b);
    for my $family (sort keys %families) {
        my $type = "type ipv${family}_addr;";
        $sets .= "\tset guarded$family { $type }\n";
        $sets .= "\tset $_$family { $type flags timeout; }\n" for qw(a b);
    }
    return "table $name {\n$sets$chains}\n";
}

# The text that deletes the tables, whether they exist or not.
sub deletion { return join '', map { "table $_ $_[0]\ndelete table $_ $_[0]\n" } qw(inet arp) }

# Why this host has no kernel leases, '' if it may have them. Leaves nothing behind. Only a missing or old `nft` or kernel counts.
# A busy host must not lose the protection until the driver restarts: each `alive` tries again, and fails without a lease.
sub why_not {
    my ($filter) = @_;
    my $table = "$filter->{tag}_try";
    my $wrong = $filter->run(text($table) . deletion($table), Flip::Nftables::FIRST);
    return $wrong if $wrong =~ /is not here|not supported|No such file|Invalid argument|unknown chain hook|syntax error/;
    warn "ip_driver: the trial of a kernel lease failed: $wrong\n" if $wrong ne '';
    return '';
}

# Guards these places, too, and renews the leases of all. Returns an error text for each system, '' for success. After an
# error of the packet filter the leases from before are still in force.
sub arm {
    my ($self, @places) = @_;
    my %elements;
    for my $family (4, 6) {
        my %system_of = (%{$self->{guarded}{$family}}, map { $_->{family} == $family ? (element($_), $_->{system}) : () } @places);
        while (my ($element, $system) = each %system_of) {
            push @{$elements{$system}{$family}}, $element;
        }
    }
    return unless %elements;
    # With an `alive` the agent waits longer than with a renewal.
    my $milliseconds = @places ? Flip::Nftables::PATIENCE : Flip::Nftables::HASTE;
    my $leased = $self->{made} && $self->is_intact && $self->arm_slot(\%elements, @places);
    if (!$leased) { # There is no table yet, or somebody has changed it.
        my $wrong = $self->make($milliseconds);
        $leased = $wrong eq '' && $self->arm_slot(\%elements, @places);
        return map { $_ => 'no kernel lease: ' . ($wrong || 'the packet filter refuses it') } keys %elements if !$leased;
    }
    return map { $_ => $leased->{$_} ? '' : ENDED } keys %elements;
}

# Frees these places from restored tables, whose leases nobody renews. A table with another tag may be in use by another driver,
# so it loses only these addresses. After a failure, the next renewal tries again.
sub clear_copies {
    my ($self, @places) = @_;
    my $filter = $self->{filter};
    my $in_use = $self->{made} || grep { %$_ } values %{$self->{guarded}};
    eval {
        for ($filter->tables(qr/^flip_[0-9a-f]{8}_leases2?\z/)) {
            my ($kind, $table) = @$_;
            next if $in_use && $table eq $self->{table};
            if ($self->{made} && $table eq $self->{spare}) {
                $filter->transact(Flip::Nftables::delete_table($kind, $table));
                next;
            }
            my %held = map { $_->{bytes} => 1 } @places;
            for my $set ($kind == ARP ? 'guarded4' : qw(guarded4 guarded6)) {
                my @silenced = grep { $held{$_} } $filter->elements($kind, $table, $set) or next;
                $filter->transact(Flip::Nftables::remove($kind, $table, $set, @silenced));
            }
        }
        1;
    } or warn "ip_driver: cannot look for restored tables: $@";
}

# Whether the tables are as this driver left them. A reload of saved rules, or `nft flush table`, lets each renewal succeed, but
# may leave addresses unguarded. If the kernel cannot tell now, the next renewal asks again.
sub is_intact {
    my ($self) = @_;
    my $now = $self->fingerprint // return 1;
    return $now eq ($self->{fingerprint} //= $now);
}

sub fingerprint {
    my ($self) = @_;
    my $bytes = '';
    $bytes .= $self->{filter}->fingerprint($_, $self->{table}) // return for KINDS;
    return $bytes;
}

# Makes the tables, in place of former ones. Returns an error text, '' for success.
# New tables guard nothing. So they get the spare name, and one transaction fills them and deletes the former ones.
sub make {
    my ($self, $milliseconds) = @_;
    my ($former, $table) = @$self{qw(table spare)};
    $self->{made} = 0;
    my $wrong = $self->{filter}->run(deletion($table) . text($table), $milliseconds);
    return $wrong if $wrong ne '';
    my @fill = map { into($table, 'guarded', $_, undef, {}, keys %{$self->{guarded}{$_}}) } 4, 6;
    my $error = $self->{filter}->transact(@fill, map { Flip::Nftables::delete_table($_, $former) } KINDS);
    return "error $error" if $error;
    @$self{qw(table spare made)} = ($table, $former, 1);
    $self->{fingerprint} = $self->fingerprint;
    return '';
}

# Returns the systems whose leases are in force, as the keys of a hash. Returns nothing if the kernel refuses.
sub arm_slot {
    my ($self, $elements, @places) = @_;
    my ($old, $new) = $self->{slot} eq 'a' ? qw(a b) : qw(b a);
    my $count = 2 * @places + keys(%{$self->{guarded}{4}}) + keys %{$self->{guarded}{6}}; # A new place goes into two sets.
    for (my $allowance = ALLOWANCE + $count / PER_MILLISECOND; ; $allowance *= 2) {
        my $before = Flip::Clock::now();
        my %left = map { $_ => int($self->{until}{$_} - $before - $allowance) } keys %$elements;
        delete @left{grep { $left{$_} < SHORTEST } keys %left};
        return {} unless %left;
        # Noted before the kernel is asked: whatever it may guard has to be released later.
        $self->{guarded}{$_->{family}}{element($_)} = $_->{system} for @places;
        my @fill = map {
            my $family = $_;
            my @more = map { $_->{family} == $family ? element($_) : () } @places;
            # Two systems may have one address on two interfaces. The host holds it for the longer lease.
            my %seen;
            (
                map({ Flip::Nftables::flush($_, $self->{table}, "$new$family") } kinds_for($family)),
                into($self->{table}, 'guarded', $family, undef, {}, @more),
                map { into($self->{table}, $new, $family, $left{$_}, \%seen, @{$elements->{$_}{$family} // []}) }
                    sort { $left{$b} <=> $left{$a} } keys %left
            );
        } 4, 6;
        return if $self->{filter}->transact(map({ Flip::Nftables::flush($_, $self->{table}, $new) } KINDS), @fill);
        next if Flip::Clock::now() - $before > $allowance;
        return if $self->{filter}->transact(
            map { Flip::Nftables::flush($_, $self->{table}, $old), Flip::Nftables::add($_, $self->{table}, $new, undef, @{+ETHER_TYPES}) } KINDS);
        $self->{slot} = $new;
        return \%left;
    }
}

# Requests that add elements to a set in each table. The hash has the addresses that are in that set already.
sub into {
    my ($table, $set, $family, $timeout, $seen, @elements) = @_;
    my @addresses = addresses_in($seen, @elements);
    return map({ Flip::Nftables::add($_, $table, "$set$family", $timeout, @addresses) } kinds_for($family)),
        $set eq 'guarded' ? Flip::Nftables::add(INET, $table, "places$family", undef, @elements) : ();
}

# Stops guarding these places, whose addresses were removed. Deletes the tables when they guard nothing.
sub release {
    my ($self, @places) = @_;
    my @gone = grep { defined delete $self->{guarded}{$_->{family}}{element($_)} } @places;
    if (grep { %{$self->{guarded}{$_}} } 4, 6) {
        return unless @gone && $self->{made};
        my @requests = map {
            my $family = $_;
            my @elements = map { element($_) } grep { $_->{family} == $family } @gone;
            my %stays = map { substr($_, 4) => 1 } keys %{$self->{guarded}{$family}}; # On another interface.
            my @addresses = addresses_in(\%stays, @elements);
            Flip::Nftables::remove(INET, $self->{table}, "places$family", @elements),
                map { Flip::Nftables::remove($_, $self->{table}, "guarded$family", @addresses) } kinds_for($family);
        } 4, 6;
        $self->{made} = 0 == $self->{filter}->transact(@requests);
    } elsif (@gone || $self->{made}) {
        my @requests;
        for my $table (@$self{qw(table spare)}) {
            push @requests, Flip::Nftables::delete_table($_, $table) for KINDS;
        }
        $self->{filter}->transact(@requests);
        $self->{made} = 0;
    }
}

1;
