# A socket to one of the kernel's netlink families. Sends many requests at a time. Only a request that the kernel acknowledged
# counts as done.
package Flip::Netlink;
use strict;
use warnings;
use Errno qw(EAGAIN EINTR);

use constant {
    AF_NETLINK => 16, SOCK_RAW => 3,
    ROUTE => 0, SOCK_DIAG => 4, NETFILTER => 12,
    REQUEST => 0x1, ACK => 0x4, INTERRUPTED => 0x10, DUMP => 0x300, REPLACE => 0x100, CREATE => 0x400,
    ERROR => 2, DONE => 3,
    SOL_SOCKET => 1, SO_RCVTIMEO => 20, SO_ATTACH_FILTER => 26, SO_SNDBUFFORCE => 32, SO_RCVBUFFORCE => 33,
    SOL_NETLINK => 270, NETLINK_CAP_ACK => 10, NETLINK_GET_STRICT_CHK => 12,
    NEW_ADDRESS => 20, DELETE_ADDRESS => 21, AF_INET6 => 10, PERMANENT => 0x80,
    PATIENCE_SECONDS => 2, # The kernel answers at once, unless an answer is lost.
    QUEUE_BYTES => 1 << 22,
    LONGEST_DATAGRAM => 1 << 18,
    MSG_DONTWAIT => 0x40,
    MOST_LISTS => 10,
    MOST_AT_ONCE => 200, # The answers must fit into our queue.
};

sub new {
    my ($class, $family, $groups) = @_;
    socket(my $socket, AF_NETLINK, SOCK_RAW, $family) or die "cannot speak to the kernel: socket: $!\n";
    # For reports that the kernel sends by itself.
    !$groups || bind($socket, pack 'S S L L', AF_NETLINK, 0, 0, $groups) or die "cannot listen to the kernel: $!\n";
    ignore_autoconfigured($socket) if $family == ROUTE && $groups;
    # Without the privilege this fails, and the default sizes are enough.
    setsockopt $socket, SOL_SOCKET, $_, pack('i', QUEUE_BYTES) for SO_SNDBUFFORCE, SO_RCVBUFFORCE;
    setsockopt $socket, SOL_NETLINK, $_, pack('i', 1) for NETLINK_CAP_ACK, NETLINK_GET_STRICT_CHK;
    setsockopt($socket, SOL_SOCKET, SO_RCVTIMEO, pack('l! l!', PATIENCE_SECONDS, 0)) or die "cannot speak to the kernel: $!\n";
    return bless {socket => $socket, sequence => 0}, $class;
}

# Has the kernel drop its reports of IPv6 addresses with a limited lifetime. None of them is flip's, and any host on the link
# can cause thousands a second, by router advertisements.
sub ignore_autoconfigured {
    my ($socket) = @_;
    my ($new, $delete) = map { unpack 'n', pack 'S', $_ } NEW_ADDRESS, DELETE_ADDRESS;
    attach_filter(
        $socket,
        [0x28, 0, 0, 4], [0x15, 1, 0, $new], [0x15, 0, 4, $delete], # If it is about no address, keep it.
        [0x30, 0, 0, 16], [0x15, 0, 2, AF_INET6],                   # If it is about IPv4, too.
        [0x30, 0, 0, 18], [0x45, 0, 1, PERMANENT],
        [0x06, 0, 0, LONGEST_DATAGRAM], [0x06, 0, 0, 0],
    ) or die "cannot listen to the kernel: $!\n";
}

# Has the kernel filter what any socket receives. Takes instructions of classic BPF, and returns whether that worked.
sub attach_filter {
    my ($socket, @instructions) = @_;
    my $program = join '', map { pack 'S C C L', @$_ } @instructions;
    return setsockopt $socket, SOL_SOCKET, SO_ATTACH_FILTER, pack 'S x![P] P', scalar @instructions, $program;
}

# Encodes one attribute from its number and its bytes.
sub attribute {
    my ($number, $bytes) = @_;
    return pack('S S a*', 4 + length $bytes, $number, $bytes) . "\0" x (-length($bytes) & 3);
}

# Decodes attributes, by number. If a number comes twice, the last one counts.
sub attributes {
    my ($bytes) = @_;
    my %found;
    my ($at, $end) = (0, length $bytes);
    while ($at + 4 <= $end) {
        my ($length, $number) = unpack 'S S', substr $bytes, $at, 4;
        last if $length < 4 || $at + $length > $end;
        $found{$number & 0x3fff} = substr $bytes, $at + 4, $length - 4;
        $at += ($length + 3) & ~3;
    }
    return \%found;
}

# Sends requests, [type, flags, body] each. Returns an error number for each, 0 for success, in the same order.
sub ask {
    my ($self, @requests) = @_;
    my @errors;
    while (my @some = splice @requests, 0, MOST_AT_ONCE) {
        push @errors, $self->exchanged('', '', @some);
    }
    return @errors;
}

# The same in one transaction, all or nothing. The first two arguments open and close it.
sub transact {
    my ($self, $open, $close, @requests) = @_;
    return $self->exchanged($self->message(@$open), $self->message(@$close), @requests);
}

sub exchanged {
    my ($self, $before, $after, @requests) = @_;
    my $first = $self->{sequence} + 1;
    my $bytes = join '', $before, map({ $self->message($_->[0], $_->[1] | REQUEST | ACK, $_->[2]) } @requests), $after;
    my %error;
    $self->sent($bytes);
    while (keys %error < @requests) {
        for my $answer ($self->received) {
            my ($type, $sequence, $body) = @$answer;
            my $error = -unpack 'i', $body;
            if ($type == ERROR && $sequence >= $first && $sequence < $first + @requests) {
                $error{$sequence} = $error;
            } elsif ($type == ERROR && $error && $sequence == 0) {
                return ($error) x @requests; # The transaction could not be opened.
            }
        }
    }
    return map { $error{$_} } $first .. $first + $#requests;
}

# A list from the kernel: [type, body] each. If something changed while it was read, it may lack an entry, so it is read
# again. A function may give the part of a body that matters. Then two lists in a row that agree in those parts count, too.
sub list {
    my ($self, $type, $body, $essence) = @_;
    my $former;
    for (1 .. MOST_LISTS) {
        my @found;
        return @found if $self->listed($type, $body, sub { push @found, @_; 1 });
        next unless $essence;
        my $this = join '', map { $essence->($_->[1]) } @found;
        return @found if defined $former && $former eq $this;
        $former = $this;
    }
    $! = EAGAIN;
    die "the kernel's list has changed each time while it was read\n";
}

# Calls a function with each datagram of a list, until that wants no more. Returns whether the list stayed unchanged meanwhile.
# Returns undefined if the function stopped it; then this socket cannot be used any more.
sub listed {
    my ($self, $type, $body, $take) = @_;
    $self->sent($self->message($type, REQUEST | DUMP, $body));
    my $mine = $self->{sequence};
    my ($whole, $done) = (1, 0);
    until ($done) {
        my @some;
        for my $answer (grep { $_->[1] == $mine } $self->received) {
            my ($kind, $sequence, $bytes, $flags) = @$answer;
            $whole = 0 if $flags & INTERRUPTED;
            my $error = $kind == ERROR || ($kind == DONE && length $bytes >= 4) ? -unpack 'i', $bytes : 0;
            if ($kind == ERROR || $error > 0) {
                $! = $error;
                die "the kernel does not list: $!\n";
            }
            $done = 1 if $kind == DONE;
            push @some, [$kind, $bytes] unless $done;
        }
        return if !$take->(@some) && !$done;
    }
    return $whole;
}

# Encodes requests with successive numbers. The two that open and close a transaction have 0.
sub message {
    my ($self, $type, $flags, $body) = @_;
    my $sequence = $flags & (ACK | DUMP) ? ++$self->{sequence} : 0;
    return pack('L S S L L a*', 16 + length $body, $type, $flags, $sequence, 0, $body) . "\0" x (-length($body) & 3);
}

sub sent {
    my ($self, $bytes) = @_;
    defined send($self->{socket}, $bytes, 0) or die "the kernel takes no request: $!\n";
}

# Reads the messages of the next datagram: [type, sequence, body, flags] each.
sub received {
    my ($self) = @_;
    defined recv($self->{socket}, my $bytes, LONGEST_DATAGRAM, 0) or die "the kernel does not answer: $!\n";
    return messages_in($bytes);
}

sub messages_in {
    my ($bytes) = @_;
    my @messages;
    my ($at, $end) = (0, length $bytes);
    while ($at + 16 <= $end) {
        my ($length, $type, $flags, $sequence) = unpack 'L S S L', substr $bytes, $at, 12;
        last if $length < 16;
        push @messages, [$type, $sequence, substr($bytes, $at + 16, $length - 16), $flags];
        $at += ($length + 3) & ~3;
    }
    return @messages;
}

# The reports that the kernel sent by itself since the last call. If some were lost, the last one is [0].
sub heard {
    my ($self) = @_;
    my @messages;
    for (1 .. MOST_AT_ONCE) {
        if (defined recv $self->{socket}, my $bytes, LONGEST_DATAGRAM, MSG_DONTWAIT) {
            push @messages, messages_in($bytes);
        } elsif ($! == EAGAIN) {
            return @messages;
        } elsif ($! != EINTR) {
            return (@messages, [0]);
        }
    }
    return @messages;
}

1;
