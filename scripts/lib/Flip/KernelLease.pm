# The kernel leases on the addresses of one interface. The kernel drops packets from and to a guarded address, unless the
# address is in a certain set. The kernel itself removes it from the set when the lease of its system ends. No process of ours
# has to be alive for that. All systems share one table: making a dozen tables takes longer than a short lease lasts.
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
    ENDED => 'the lease has ended',
    SHORTEST => 20,   # In the kernel's ticks, a shorter one could become 0, which means without end.
    ETHER_TYPES => [map { pack 'n', $_ } 0x0800, 0x0806, 0x86dd], # IPv4, ARP, IPv6: the only ones that are filtered.
    NETDEV => Flip::Nftables::NETDEV,
};

# `until` has the end of the lease for each system. The caller keeps it up to date.
sub new {
    my ($class, $filter, $index, $until) = @_;
    return bless {
        filter => $filter, table => "$filter->{tag}_${index}_0", index => $index, interface => '', until => $until,
        slot => 'a', made => 0,
        guarded => {4 => {}, 6 => {}}, # The system of each address.
    }, $class;
}

# The number of the interface in the name of such a table. Undefined for other tables. Earlier versions counted their tables.
sub index_in {
    my ($name) = @_;
    return $name =~ /_(\d+)_\d+$/ ? $1 : undef;
}

# The text of the table. Neighbour discovery needs no rules: the kernel answers for an IPv6 address from that address.
sub text {
    my ($table, $interface) = @_;
    my %field = (to4 => 'ip daddr', from4 => 'ip saddr', asked4 => 'arp daddr ip', says4 => 'arp saddr ip', to6 => 'ip6 daddr', from6 => 'ip6 saddr');
    my $sets = join '', map { "\tset guarded$_ { type ipv${_}_addr; }\n" } 4, 6;
    for my $slot (qw(a b)) {
        $sets .= "\tset $slot { type ether_type; }\n";
        $sets .= join '', map { "\tset $slot$_ { type ipv${_}_addr; flags timeout; }\n" } 4, 6;
    }
    my $chains = join '', map {
        my ($name, $family) = ($_, substr $_, -1);
        "\tchain $name {\n"
            . join('', map { "\t\tmeta protocol \@$_ $field{$name} \@$_$family return\n" } qw(a b))
            . "\t\tdrop\n\t}\n";
    } sort keys %field;
    my $jumps = sub { join '', map { "\t\t$field{$_} \@guarded" . substr($_, -1) . " goto $_\n" } @_ };
    return "table netdev $table {\n$sets$chains"
        . "\tchain incoming {\n\t\ttype filter hook ingress device \"$interface\" priority -300;\n" . $jumps->(qw(to4 asked4 to6)) . "\t}\n"
        . "\tchain outgoing {\n\t\ttype filter hook egress device \"$interface\" priority -300;\n" . $jumps->(qw(from4 says4 from6)) . "\t}\n}\n";
}

# Why this host has no kernel leases, '' if it may have them. Leaves nothing behind. Only a missing or old `nft` or kernel counts.
# A busy host must not lose the protection until the driver restarts: each `alive` tries again, and fails without a lease.
sub why_not {
    my ($filter) = @_;
    my $table = "$filter->{tag}_try";
    my $wrong = $filter->run(text($table, 'lo') . "delete table netdev $table\n", Flip::Nftables::FIRST);
    return $wrong if $wrong =~ /is not here|not supported|No such file|Invalid argument|unknown chain hook|syntax error/;
    warn "ip_driver: the trial of a kernel lease failed: $wrong\n" if $wrong ne '';
    return '';
}

# Guards these addresses, too, and renews the leases of all. Returns an error text for each system, '' for success. After an
# error of the packet filter the leases from before are still in force.
sub arm {
    my ($self, @places) = @_;
    # The kernel forgets the rules of an interface that gets another name. It ignores those for an alternative name.
    my $interface = Flip::Place::name_of($self->{index});
    @$self{qw(interface made)} = ($interface, 0) if $interface ne '' && $interface ne $self->{interface};
    my %addresses;
    for my $family (4, 6) {
        my %system_of = (%{$self->{guarded}{$family}}, map { $_->{family} == $family ? @$_{qw(bytes system)} : () } @places);
        push @{$addresses{$system_of{$_}}{$family}}, $_ for keys %system_of;
    }
    my $wrong = '';
    for my $attempt (1, 2) {
        my $leased = $self->{made} && $self->arm_slot(\%addresses, @places);
        return map { $_ => $leased->{$_} ? '' : ENDED } keys %addresses if $leased;
        # There is no table yet, or somebody deleted all rules.
        $self->{made} = 0;
        # With an `alive` the agent waits longer than with a renewal.
        $wrong = $self->make(@places ? Flip::Nftables::PATIENCE : Flip::Nftables::HASTE);
        last if $wrong ne '';
    }
    return map { $_ => 'no kernel lease: ' . ($wrong || 'the packet filter refuses it') } keys %addresses;
}

sub make {
    my ($self, $milliseconds) = @_;
    return "nft cannot name the interface $self->{interface}: rename it" if $self->{interface} =~ /["\\*]/;
    my $text = "table netdev $self->{table}\ndelete table netdev $self->{table}\n" . text($self->{table}, $self->{interface});
    my $wrong = $self->{filter}->run($text, $milliseconds);
    return $wrong if $wrong ne '';
    $self->{made} = 1;
    my $error = $self->{filter}->transact(map { $self->into("guarded$_", undef, keys %{$self->{guarded}{$_}}) } 4, 6);
    return $error ? "error $error" : '';
}

# Returns the systems whose leases are in force, as the keys of a hash. Returns nothing if the kernel refuses.
sub arm_slot {
    my ($self, $addresses, @places) = @_;
    my ($old, $new) = $self->{slot} eq 'a' ? qw(a b) : qw(b a);
    for (my $allowance = ALLOWANCE; ; $allowance *= 2) {
        my $before = Flip::Clock::now();
        my %left = map { $_ => int($self->{until}{$_} - $before - $allowance) } keys %$addresses;
        delete @left{grep { $left{$_} < SHORTEST } keys %left};
        return {} unless %left;
        # Noted before the kernel is asked: whatever it may guard has to be released later.
        $self->{guarded}{$_->{family}}{$_->{bytes}} = $_->{system} for @places;
        my @fill = map {
            my $family = $_;
            my @more = map { $_->{family} == $family ? $_->{bytes} : () } @places;
            ($self->into("guarded$family", undef, @more), map { $self->into("$new$family", $left{$_}, @{$addresses->{$_}{$family} // []}) } keys %left);
        } 4, 6;
        return if $self->{filter}->transact(map({ Flip::Nftables::flush(NETDEV, $self->{table}, $_) } $new, "${new}4", "${new}6"), @fill);
        next if Flip::Clock::now() - $before > $allowance;
        return if $self->{filter}->transact(Flip::Nftables::flush(NETDEV, $self->{table}, $old), $self->into($new, undef, @{+ETHER_TYPES}));
        $self->{slot} = $new;
        return \%left;
    }
}

sub into {
    my ($self, $set, $timeout, @keys) = @_;
    return Flip::Nftables::add(NETDEV, $self->{table}, $set, $timeout, @keys);
}

sub is_empty { return !grep { %$_ } values %{$_[0]{guarded}} }

# Stops guarding these addresses, which were removed from the interface. Deletes the table when it guards nothing.
sub release {
    my ($self, @places) = @_;
    my @gone = grep { defined delete $self->{guarded}{$_->{family}}{$_->{bytes}} } @places;
    return unless $self->{made};
    if (!$self->is_empty) {
        return unless @gone;
        my @requests = map {
            my $family = $_;
            Flip::Nftables::remove(NETDEV, $self->{table}, "guarded$family", map { $_->{bytes} } grep { $_->{family} == $family } @gone);
        } 4, 6;
        $self->{made} = 0 == $self->{filter}->transact(@requests);
    } else {
        $self->{filter}->transact(Flip::Nftables::delete_table(NETDEV, $self->{table}));
        $self->{made} = 0;
    }
}

1;
