# The packet filter of the kernel. `nft` makes the tables, from text that a person can read. Later changes go to the kernel
# directly, because a lease cannot wait for the start of `nft`.
package Flip::Nftables;
use strict;
use warnings;
use POSIX ();
use Flip::Clock;
use Flip::Netlink;

use constant {
    SUBSYSTEM => 10 << 8, BATCH_BEGIN => 0x10, BATCH_END => 0x11,
    NEW_TABLE => 0, GET_TABLE => 1, DELETE_TABLE => 2, GET_RULE => 7, NEW_ELEMENT => 12, GET_ELEMENT => 13, DELETE_ELEMENT => 14,
    INET => 1, ARP => 3, NESTED => 0x8000, DORMANT => 1,
    KEY_AT => 12,          # In an element, after the heads of three attributes.
    MOST_ELEMENTS => 1000, # A list has at most 64 KiB.
    FIRST => 3000,         # Milliseconds for the `nft` before `hello`. The agent waits 5 s for that.
    PATIENCE => 1000,      # Milliseconds for the others. On an idle host they take 20.
    HASTE => 200,          # Milliseconds for one during which the agent may ask for the clock.
    REST => 5000,          # Milliseconds after a time-out, in which none is started in haste.
    MOST_WORDS => 1 << 16, # Bytes of its output that are kept.
};

# The tag begins the names of all tables of one driver. Dies if the kernel has no nftables.
sub new {
    my ($class, $tag) = @_;
    my $self = bless {kernel => Flip::Netlink->new(Flip::Netlink::NETFILTER), tag => $tag, unended => {}, rest_until => 0}, $class;
    $self->tables; # A socket alone proves nothing: it also works without nf_tables.
    return $self;
}

# The path of `nft`. The PATH of users often lacks sbin.
sub program {
    for my $folder (split(/:/, $ENV{PATH} // ''), qw(/usr/sbin /sbin /usr/local/sbin)) {
        return "$folder/nft" if -x "$folder/nft" && !-d _;
    }
    return;
}

# Has `nft` carry out a text. Returns an error text, '' for success. HASTE is for callers that must go on at once, and that try
# again later.
sub run {
    my ($self, $text, $milliseconds) = @_;
    $milliseconds //= PATIENCE;
    my $program = program() // return 'nft is not here: install nftables';
    # A killed `nft` that still hangs in the kernel may yet carry out its text. Until it has ended no other one is started.
    delete @{$self->{unended}}{grep { waitpid($_, POSIX::WNOHANG()) != 0 } keys %{$self->{unended}}};
    return 'an nft that was killed has not ended' if %{$self->{unended}};
    my $now = Flip::Clock::now();
    return 'nft did not end a moment ago' if $milliseconds <= HASTE && $self->is_resting;
    my $until = $now + $milliseconds;
    pipe my $in, my $words or return "pipe: $!";
    pipe my $said, my $out or return "pipe: $!";
    my $child = fork // return "fork: $!";
    if (!$child) {
        setpgrp; # A group of its own, so that its children can be killed, too.
        open STDIN, '<&', $in and open STDOUT, '>&', $out and open STDERR, '>&', $out and exec $program, '-f', '-';
        POSIX::_exit(127);
    }
    close $in;
    close $out;
    my $given = print {$words} $text; # A pipe takes the text without a wait.
    $given &&= close $words;
    my ($said_all, $ended) = said_until($said, $until);
    my $code = $ended ? ended_by($child, $until) : undef;
    if (!defined $code) {
        kill KILL => -$child, $child;
        $self->{unended}{$child} = 1 if !defined ended_by($child, $until + HASTE);
        $self->{rest_until} = Flip::Clock::now() + REST;
        return 'nft did not end';
    }
    return '' if $code == 0 && $given;
    my ($first) = split /\n/, $said_all;
    return 'nft failed' . (defined $first ? ': ' . $first =~ s/\s+$//r : '');
}

# Whether an `nft` has just timed out.
sub is_resting { return Flip::Clock::now() < $_[0]{rest_until} }

# Reads the output until that time. Returns it, and whether it is complete.
sub said_until {
    my ($said, $until) = @_;
    my $words = '';
    while (1) {
        my $left = $until - Flip::Clock::now();
        return ($words, 0) if $left <= 0;
        my $reads = '';
        vec($reads, fileno $said, 1) = 1;
        next if select($reads, undef, undef, $left / 1000) <= 0;
        my $count = sysread $said, my $more, MOST_WORDS;
        return ($words, 1) if !$count;
        $words .= $more if length $words < MOST_WORDS;
    }
}

# Waits for a child until that time. Returns how it ended, undefined if it has not.
sub ended_by {
    my ($child, $until) = @_;
    my $pause = 0.0002;
    while (waitpid($child, POSIX::WNOHANG()) == 0) {
        return if Flip::Clock::now() >= $until;
        select undef, undef, undef, $pause;
        $pause *= 2 if $pause < 0.01;
    }
    return $?;
}

# Carries out all requests in one transaction, or none. Returns the first error number, 0 for success.
sub transact {
    my ($self, @requests) = @_;
    my $frame = pack 'C C n', 0, 0, SUBSYSTEM >> 8;
    my @frame = map { [$_, Flip::Netlink::REQUEST, $frame] } BATCH_BEGIN, BATCH_END;
    my ($wrong) = grep { $_ } $self->{kernel}->transact(@frame, @requests);
    return $wrong // 0;
}

sub request {
    my ($command, $flags, $family, $attributes) = @_;
    return [SUBSYSTEM | $command, $flags, pack('C C n', $family, 0, 0) . $attributes];
}

sub named { return Flip::Netlink::attribute($_[0], "$_[1]\0") }

# Requests that add elements to a set. A time-out, in milliseconds, is optional.
sub add {
    my ($family, $table, $set, $timeout, @keys) = @_;
    my $lives = defined $timeout ? Flip::Netlink::attribute(4, pack 'Q>', $timeout) : '';
    return changes(NEW_ELEMENT, Flip::Netlink::CREATE, $family, $table, $set, $lives, @keys);
}

sub remove {
    my ($family, $table, $set, @keys) = @_;
    return changes(DELETE_ELEMENT, 0, $family, $table, $set, '', @keys);
}

sub changes {
    my ($command, $flags, $family, $table, $set, $more, @keys) = @_;
    my @requests;
    while (my @some = splice @keys, 0, MOST_ELEMENTS) {
        # All keys of a set have one length, so the elements differ in nothing else. Each renewal of a lease has thousands.
        my $first = Flip::Netlink::attribute(1 | NESTED, Flip::Netlink::attribute(1 | NESTED, Flip::Netlink::attribute(1, $some[0])) . $more);
        my ($before, $after) = (substr($first, 0, KEY_AT), substr $first, KEY_AT + length $some[0]);
        my $list = $before . join($after . $before, @some) . $after;
        push @requests, request($command, $flags, $family, named(1, $table) . named(2, $set) . Flip::Netlink::attribute(3 | NESTED, $list));
    }
    return @requests;
}

sub flush {
    my ($family, $table, $set) = @_;
    return request(DELETE_ELEMENT, 0, $family, named(1, $table) . named(2, $set));
}

# A request that makes a table dormant, or wakes it. No packet passes a dormant table.
sub sleep_or_wake {
    my ($family, $table, $flags) = @_;
    return request(NEW_TABLE, 0, $family, named(1, $table) . Flip::Netlink::attribute(2, pack 'N', $flags));
}

# Requests that delete a table, whether it exists or not.
sub delete_table {
    my ($family, $table) = @_;
    return map { request($_, 0, $family, named(1, $table)) } NEW_TABLE, DELETE_TABLE;
}

# All tables with our tag, also those of former drivers: [family, name] each. A pattern selects other names.
sub tables {
    my ($self, $pattern) = @_;
    $pattern //= qr/^\Q$self->{tag}\E_/;
    my @found;
    for my $family (INET, ARP) {
        for my $each ($self->{kernel}->list(SUBSYSTEM | GET_TABLE, pack 'C C n', $family, 0, 0)) {
            my $name = unpack 'Z*', Flip::Netlink::attributes(substr $each->[1], 4)->{1} // '';
            push @found, [$family, $name] if $name =~ $pattern;
        }
    }
    return @found;
}

# Bytes that change when a table is replaced, made dormant, or gets other rules. The elements of its sets do not count.
# Undefined if the packet filter changed while it was read.
sub fingerprint {
    my ($self, $family, $table) = @_;
    my $bytes = '';
    my $take = sub {
        $bytes .= $_ for grep { Flip::Netlink::attributes($_)->{1} eq "$table\0" } map { substr $_->[1], 4 } @_;
        return 1;
    };
    for my $command (GET_TABLE, GET_RULE) {
        $self->{kernel}->listed(SUBSYSTEM | $command, pack('C C n', $family, 0, 0) . named(1, $table), $take) or return;
    }
    return $bytes;
}

sub elements {
    my ($self, $family, $table, $set) = @_;
    my @keys;
    for my $each ($self->{kernel}->list(SUBSYSTEM | GET_ELEMENT, pack('C C n', $family, 0, 0) . named(1, $table) . named(2, $set))) {
        my $list = Flip::Netlink::attributes(substr $each->[1], 4)->{3} // next;
        my ($at, $end) = (0, length $list);
        while ($at + 4 <= $end) {
            my $length = unpack 'S', substr $list, $at, 2;
            last if $length < 4;
            my $key = Flip::Netlink::attributes(substr $list, $at + 4, $length - 4)->{1} // '';
            push @keys, Flip::Netlink::attributes($key)->{1} // ();
            $at += ($length + 3) & ~3;
        }
    }
    return @keys;
}

1;
