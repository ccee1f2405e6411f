# The TCP connections of addresses of this host. Resets them as `ss -K` does, but without starting a program.
package Flip::Connections;
use strict;
use warnings;
use Errno ();
use POSIX ();
use Flip::Netlink;
use Flip::Clock;

use constant {
    BY_FAMILY => 20, RESET => 21, BYTECODE => 1,
    AF_INET => 2, AF_INET6 => 10, TCP => 6,
    # The same states as `ss -K`: no listening sockets, no closed ones, and none that are still being opened.
    STATES => 0xfff & ~(1 << 10 | 1 << 7 | 1 << 6 | 1 << 3),
    FROM_HOST => 7, JUMP => 1,
    MOST_CONDITIONS => 500, MOST_AT_ONCE => 100,
    PATIENCE => 0.1, # Seconds for the child that resets. A busy host needs some of that to run it at all.
};

# Children that outlasted the wait. They may hang in the kernel.
my @unended;

sub new {
    my ($class) = @_;
    return bless {list => Flip::Netlink->new(Flip::Netlink::SOCK_DIAG), reset => Flip::Netlink->new(Flip::Netlink::SOCK_DIAG)}, $class;
}

# Makes the kernel load its modules, so that the first release does not wait for them.
sub prepare {
    eval { Flip::Connections->new->of(AF_INET, sub { 1 }, Flip::Place->found(4, "\0\0\0\0", 32, 0)) };
}

# Runs `reset_all` in a child, and waits for a short time only. A reset needs the lock of the socket. Any user can hold that lock,
# and not even KILL ends the wait for it. Without a child, no connection is reset.
# Returns whether the child has ended, and left connections for `end_the_rest`.
sub reset_in_child {
    my ($milliseconds, @places) = @_;
    my ($child, $ended) = in_child(sub { Flip::Connections->new->reset_all($milliseconds, @places) or die "some are left\n" });
    return $? != 0 if $ended;
    if (defined $child) {
        kill KILL => $child;
        warn "ip_driver: connections were not reset in time: their clients must time out. A process may hang on a socket\n";
    } else {
        warn "ip_driver: connections were not reset, so their clients must time out. No process could be started: $!\n";
    }
    return 0;
}

# Ends all connections of places whose addresses were removed. Those of IPv6 would go on sending. The child may outlast the wait,
# and the address may come back. So the child lists the connections first, and touches no later one.
sub end_the_rest {
    my @places = @_;
    return unless @places;
    my ($child, $ended) = in_child(sub {
        my $self = Flip::Connections->new;
        my @requests;
        while (my @some = splice @places, 0, MOST_CONDITIONS) {
            for my $family (AF_INET, AF_INET6) {
                $self->of($family, sub { push @requests, resets($family, @_); 1 }, @some) or die "no list\n";
            }
        }
        my $kept = 0; # One that has ended meanwhile is no error.
        $kept += grep { $_ && $_ != Errno::ENOENT } $self->{reset}->ask(splice @requests, 0, MOST_AT_ONCE) while @requests;
        die "the kernel keeps a connection\n" if $kept;
    });
    warn "ip_driver: connections of a released address were not ended: they may go on sending\n" if !defined $child || ($ended && $?);
}

# The requests that reset connections, given the kernel's ids.
sub resets {
    my ($family, @connections) = @_;
    return map { [RESET, 0, pack('C C C C L a48', $family, TCP, 0, 0, STATES, $_)] } @connections;
}

# Runs a function in a child, and waits for a short time. Returns its process id, and whether it has ended. Returns nothing
# if no process could be started.
sub in_child {
    my ($work) = @_;
    @unended = grep { waitpid($_, POSIX::WNOHANG()) == 0 } @unended;
    my $child = (pipe(my $ended, my $running) ? fork : undef) // return;
    if (!$child) {
        # A child that hangs must not keep the driver's lock, or its pipes to the agent.
        opendir my $files, '/proc/self/fd' or POSIX::_exit(1);
        POSIX::close($_) for grep { /^\d+$/ && $_ != fileno $running } readdir $files;
        POSIX::_exit(eval { $work->(); 1 } ? 0 : 1);
    }
    close $running;
    vec(my $reads = '', fileno $ended, 1) = 1;
    return ($child, waitpid $child, 0) if select($reads, undef, undef, PATIENCE) > 0;
    push @unended, $child;
    return ($child, 0);
}

# Resets as many connections as the time allows, but the first ones even on a host that is too busy for that.
# Old kernels cannot reset any; clients then time out. Returns whether it got through the list.
sub reset_all {
    my ($self, $milliseconds, @places) = @_;
    my $until = Flip::Clock::now() + $milliseconds;
    my ($datagrams, $begun);
    my $in_time = sub { !$begun || Flip::Clock::now() < $until };
    my $reset = sub {
        my ($family, @connections) = @_;
        my $done = 0;
        while (@connections && $in_time->()) {
            $begun = 1;
            my @now = splice @connections, 0, MOST_AT_ONCE;
            $done += grep { !$_ } $self->{reset}->ask(resets($family, @now));
        }
        $datagrams++ if $done;
        return $in_time->();
    };
    return eval {
        while (my @some = splice @places, 0, MOST_CONDITIONS) {
            for my $family (AF_INET, AF_INET6) {
                # Between two datagrams the kernel remembers a count. When connections go meanwhile, it skips others.
                do {
                    $datagrams = 0;
                    $self->of($family, sub { $reset->($family, @_) }, @some) or return;
                } while $datagrams > 1;
            }
        }
        1;
    };
}

# Calls a function with the kernel's ids of the connections of these addresses, some at a time, until that wants no more. A
# complete list could take too long. Returns whether it was complete.
sub of {
    my ($self, $family, $take, @places) = @_;
    my @wanted = grep { $family == AF_INET6 || $_->{family} == 4 } @places;
    return 1 unless @wanted;
    my $question = pack('C C C C L x48', $family, TCP, 0, 0, STATES) . Flip::Netlink::attribute(BYTECODE, from_any(@wanted));
    # After a list that was cut short the rest of it still arrives.
    my $list = delete $self->{list} // Flip::Netlink->new(Flip::Netlink::SOCK_DIAG);
    my $wanted = 1;
    $list->listed(BY_FAMILY, $question, sub { $wanted = $take->(map { substr $_->[1], 4, 48 } @_) }) // return 0;
    $self->{list} = $list;
    return $wanted;
}

# A filter that the kernel applies to its sockets. Each condition that holds jumps to the end, which accepts. If the last one
# does not hold, it jumps beyond the end, which refuses. An IPv4 address also finds IPv6 sockets that speak IPv4.
sub from_any {
    my $program = '';
    for my $place (reverse @_) {
        my $v6 = $place->{family} == 6;
        my $condition = pack 'C C x2 i a*', $v6 ? AF_INET6 : AF_INET, $v6 ? 128 : 32, -1, $place->{bytes};
        my $length = 4 + length $condition;
        $program = $program eq ''
            ? pack 'C C S a*', FROM_HOST, $length, $length + 4, $condition
            : pack 'C C S a* C C S a*', FROM_HOST, $length, $length + 4, $condition, JUMP, 4, 4 + length $program, $program;
    }
    return $program;
}

1;
