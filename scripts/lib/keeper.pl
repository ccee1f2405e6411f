#!/usr/bin/perl
# The parent of one job: keeper.pl MARK COMMAND...
#
# It adopts the orphans of the job, and ends only when no process of the job is left. Input has it send TERM to all of them,
# and the end of its input KILL. So a job dies with its driver. It prints the wait status of the job's first process.
use strict;
use warnings;
use Fcntl qw(F_SETFD F_SETFL F_SETOWN O_ASYNC);
use POSIX ();

use constant {F_SETSIG => 10, SET_CHILD_SUBREAPER => 36, PAUSE => 0.01};

# Perl has no function for prctl. On another machine, orphans that leave the process group are not found.
my %PRCTL = (x86_64 => 157, aarch64 => 167, riscv64 => 167, i686 => 172, armv7l => 172, s390x => 172, ppc64le => 171);

my ($mark, @command) = @ARGV;
$0 = 'flip-keeper';
$SIG{CHLD} = sub { }; # Only ends the wait.
syscall $_, SET_CHILD_SUBREAPER, 1, 0, 0, 0 for $PRCTL{(POSIX::uname)[4]} // ();
pipe my $leashed, my $leash or die "pipe: $!\n";
# A TERM must wait until the job no longer ignores it, as this process does.
my $term = POSIX::SigSet->new(POSIX::SIGTERM);
POSIX::sigprocmask(POSIX::SIG_BLOCK, $term);
my $job = fork // die "fork: $!\n";
become_job() if !$job;

my ($ending, %asked);
while ((my $ended = waitpid -1, POSIX::WNOHANG) >= 0) {
    syswrite STDOUT, "$?\n" if $ended == $job;
    terminate() if $ended == $job && $ending; # It may have started a child at the last moment.
    next if $ended;
    my $input = "\1";
    next if select($input, undef, undef, $ending ? PAUSE : 1) < 1;
    $ending = 1;
    if (sysread STDIN, my $order, 100) {
        terminate();
    } else {
        # The kernel kills the group at once, while the list takes time. The id of the group may be another's by now.
        close $leash;
        kill KILL => descendants();
        select undef, undef, undef, PAUSE;
    }
}

sub terminate { kill TERM => grep { !$asked{$_}++ } descendants() }

sub become_job {
    POSIX::setpgid(0, 0);
    # If the keeper is killed, its end of this pipe closes. The kernel then kills the whole group.
    fcntl $leashed, $_->[0], $_->[1] for [F_SETOWN, -$$], [F_SETSIG, POSIX::SIGKILL], [F_SETFL, O_ASYNC], [F_SETFD, 0];
    $SIG{$_} = 'DEFAULT' for qw(TERM INT HUP PIPE);
    POSIX::sigprocmask(POSIX::SIG_UNBLOCK, $term);
    # The unit protects the agent from the OOM killer, but a job may grow. A container may forbid this change.
    if (open my $rank, '>', '/proc/self/oom_score_adj') { syswrite $rank, "0\n" }
    open STDIN, '<', '/dev/null' or die "/dev/null: $!\n";
    POSIX::dup2(2, 1);
    $ENV{FLIP_JOB} = $mark;
    no warnings 'exec';
    exec {$command[0]} @command or die "cannot start $command[0]: $!\n";
}

sub descendants {
    my $children = -e "/proc/$$/task/$$/children" ? \&listed_children : children_by_search();
    my @all = ($$);
    for (my $at = 0; $at < @all; $at++) {
        push @all, $children->($all[$at]);
    }
    return @all[1 .. $#all];
}

# Reads nothing of other processes, so they cannot delay the end of a job.
sub listed_children {
    my ($parent) = @_;
    my @children;
    for my $path (glob "/proc/$parent/task/*/children") {
        open my $file, '<', $path or next; # It has ended.
        push @children, split ' ', readline($file) // '';
    }
    return @children;
}

# Returns a function like listed_children, for kernels that keep no such list.
sub children_by_search {
    my %children;
    for my $path (glob '/proc/[0-9]*/stat') {
        open my $file, '<', $path or next; # It has ended.
        read $file, my $stat, 200;
        push @{$children{$2}}, $1 if ($stat // '') =~ /^(\d+) .*\) . (\d+) /s;
    }
    return sub { @{delete $children{$_[0]} // []} };
}
