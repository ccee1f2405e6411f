# Reads and writes lines without ever waiting for the other end. An agent that hangs must not make its driver hang.
package Flip::Lines;
use strict;
use warnings;
use Errno qw(EAGAIN EINTR);
use Fcntl qw(F_GETFL F_SETFL O_NONBLOCK);

use constant {
    LONGEST => 1 << 20, # Bytes of a line.
    UNREAD => 1 << 22,  # Bytes that the other end may leave unread.
    AT_ONCE => 1 << 16,
};

# The name that begins each line on standard error.
our $PROGRAM = 'ip_driver';

sub new {
    my ($class, $in, $out) = @_;
    not_waiting($_) for $in, $out;
    return bless {in => $in, out => $out, read => '', unwritten => '', closed => 0}, $class;
}

# Ends the program with one line.
sub failed {
    print STDERR "$PROGRAM: $_[0]\n";
    exit 1;
}

sub not_waiting {
    my ($handle) = @_;
    my $flags = fcntl($handle, F_GETFL, 0) // die "fcntl: $!\n";
    fcntl($handle, F_SETFL, $flags | O_NONBLOCK) or die "fcntl: $!\n";
}

# Waits until there is something to read, here or on other sockets, or until waiting output can be written. At most for the
# given seconds. Returns whether one of the other sockets may have something to read.
sub wait {
    my ($self, $seconds, @others) = @_;
    my ($reads, $writes) = ('', '');
    vec($reads, fileno $_, 1) = 1 for $self->{in}, @others;
    vec($writes, fileno $self->{out}, 1) = 1 if $self->{unwritten} ne '';
    $seconds = 0 if index($self->{read}, "\n") >= 0; # Lines that came while we waited for the lock.
    select $reads, $writes, undef, $seconds;
    $self->write_on;
    return scalar grep { vec $reads, fileno $_, 1 } @others;
}

# Reads what has come. Sets `closed` if the other end is gone, or sends a line that is too long.
sub fill {
    my ($self) = @_;
    while (length $self->{read} <= LONGEST) {
        my $count = sysread $self->{in}, $self->{read}, AT_ONCE, length $self->{read};
        last if !defined $count && $! == EAGAIN;
        next if !defined $count && $! == EINTR;
        next if $count;
        $self->{closed} = 1;
        last;
    }
}

# The complete lines that have come.
sub received {
    my ($self) = @_;
    $self->fill;
    my @lines;
    push @lines, $1 while $self->{read} =~ /\G([^\n]*)\n/gc;
    substr $self->{read}, 0, pos $self->{read} // 0, '';
    if (length $self->{read} > LONGEST) {
        warn "$PROGRAM: a line of more than @{[LONGEST]} bytes\n";
        $self->{closed} = 1;
    }
    return @lines;
}

sub say {
    my ($self, @words) = @_;
    $self->{unwritten} .= join(' ', map { s/\s+\z//r =~ s/[\x00-\x1f\x7f]+/ /gr } @words) . "\n";
}

sub write_on {
    my ($self) = @_;
    while ($self->{unwritten} ne '') {
        my $count = syswrite $self->{out}, $self->{unwritten};
        next if !defined $count && $! == EINTR;
        if (!defined $count) {
            # Nobody reads the output, so the other end counts as gone.
            $self->{closed} = 1 if $! != EAGAIN || length $self->{unwritten} > UNREAD;
            return;
        }
        substr $self->{unwritten}, 0, $count, '';
    }
}

# Encodes a name: each byte that is not visible ASCII, and %, becomes % and two digits.
sub encoded { return $_[0] =~ s/([^\x21-\x24\x26-\x7e])/sprintf '%%%02X', ord $1/ger }

sub decoded { return $_[0] =~ s/%([0-9A-Fa-f]{2})/chr hex $1/ger }

1;
