# One job, under its keeper (keeper.pl).
package Flip::Job;
use strict;
use warnings;
use POSIX ();
use Flip::Lines;

use constant {
    KEEPER => __FILE__ =~ s{Flip/Job\.pm$}{keeper.pl}r,
    AT_ONCE => 1 << 16,
    LONGEST_LINE => 900,
};

# Starts a job. Dies with one line on failure.
sub start {
    my ($class, $name, $mark, $request) = @_;
    my $self = bless {%$request, name => $name, mark => $mark, rest => ''}, $class;
    my @its;
    pipe($its[0], $self->{orders}) && pipe($self->{report}, $its[1]) && pipe($self->{output}, $its[2]) or die "pipe: $!\n";
    $self->{keeper} = fork // die "fork: $!\n";
    if (!$self->{keeper}) {
        POSIX::dup2(fileno $its[$_], $_) for 0 .. 2;
        %ENV = (%ENV, %{$request->{environment}});
        exec $^X, KEEPER, $mark, @{$request->{command}} or POSIX::_exit(127);
    }
    Flip::Lines::not_waiting($_) for @$self{qw(report output)};
    return $self;
}

# Kills the processes whose mark begins so, and returns whether there were any. Only a keeper that was killed leaves some.
sub kill_marked {
    my ($mark) = @_;
    my $found = 0;
    for my $path (glob '/proc/[0-9]*/environ') {
        open my $name, '<', $path =~ s/environ$/comm/r or next; # It has ended.
        open my $file, '<', $path or next;
        read $file, my $variables, 4 * AT_ONCE;
        next if ($variables // '') !~ /(?:^|\0)FLIP_JOB=\Q$mark\E/;
        # A process can delay that reading until its id belongs to another one. Then its name is no longer readable.
        $found += kill KILL => $path =~ /(\d+)/ if sysread $name, my $word, 1;
    }
    return $found;
}

sub pipes { return map { $_ // () } @{$_[0]}{qw(report output)} }

# Asks all processes of the job to end.
sub terminate { syswrite $_[0]{orders}, "\n" }

sub kill_all { delete $_[0]{orders} }

# Whether the first process has ended.
sub has_ended {
    my ($self) = @_;
    sysread($self->{report} // (return 1), my $status, 20) // return 0;
    delete $self->{report};
    $self->{status} = $status ? 0 + $status : POSIX::SIGKILL;
    return 1;
}

# Whether no process is left.
sub is_gone {
    my ($self) = @_;
    $self->{keeper_status} //= waitpid($self->{keeper}, POSIX::WNOHANG) > 0 ? $? : return 0;
    return $self->{gone} ||= !($self->{keeper_status} && kill_marked("$self->{mark}\0"));
}

sub how_it_ended {
    my ($self) = @_;
    my $signal = $self->{status} & 127;
    my $last = $self->{rest} || $self->{last};
    return 'the job ended ' . ($signal ? "by signal $signal" : 'with exit code ' . ($self->{status} >> 8)) . ($last ? ", and last said: $last" : '');
}

# Passes on what the job has printed, at most so many lines. Returns their number. The other lines cost nothing: a client of
# the job may choose its output, and the driver has leases to end.
sub forward {
    my ($self, $most) = @_;
    my $count = sysread($self->{output} // (return 0), $self->{rest}, AT_ONCE, length $self->{rest}) // return 0;
    delete $self->{output} if !$count;
    $self->{rest} .= "\n" if !$count && $self->{rest} ne '';
    my $complete = substr $self->{rest}, 0, rindex($self->{rest}, "\n") + 1, '';
    $self->{rest} = substr $self->{rest}, 0, LONGEST_LINE;
    chop $complete or return 0;
    $self->{last} = substr $complete, rindex($complete, "\n") + 1, LONGEST_LINE;
    my @lines = split /\n/, $complete, $most + 1;
    splice @lines, $most if @lines > $most;
    syswrite STDERR, "$self->{name}: " . substr($_, 0, LONGEST_LINE) . "\n" for @lines;
    return scalar @lines;
}

1;
