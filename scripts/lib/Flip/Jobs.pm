# The main loop of the driver of jobs (docs/reference/driver.md). A job ends with its lease, and with the agent. The agent decides on
# restarts. `down` is answered when the job is gone, which may be after later requests. Only this driver gets the line
# `guard MILLISECONDS`: at its start, and with each configuration.
package Flip::Jobs;
use strict;
use warnings;
use List::Util qw(max min);
use Flip::Clock;
use Flip::Job;
use Flip::Json;

use constant {
    ENDING_PERIOD => 20, # Milliseconds between two looks at a job that should end.
    OUTPUT_PAUSE => 50,  # Milliseconds between two readings of output.
    MOST_LINES => 50,    # Of one reading, for all jobs together. The log takes no more.
};

# The tag begins the mark of each job that a driver with this lock starts.
sub new {
    my ($class, $lines, $tag) = @_;
    return bless {lines => $lines, tag => $tag, jobs => {}, until => {}, urgent_grace => 0, read_at => 0, started => 0}, $class;
}

# Runs until the agent and all jobs are gone.
sub run {
    my ($self) = @_;
    my $lines = $self->{lines};
    select undef, undef, undef, ENDING_PERIOD / 1000 while Flip::Job::kill_marked("$self->{tag} ");
    local $SIG{CHLD} = sub { }; # Only ends the wait.
    $lines->say('hello', 1);
    while (!$lines->{closed} || %{$self->{jobs}}) {
        $self->pause;
        $self->look; # First: after a pause of this host, a lease may be over.
        $self->hear($_) for $lines->received;
        $self->look;
    }
}

sub pause {
    my ($self) = @_;
    return select undef, undef, undef, ENDING_PERIOD / 1000 if $self->{lines}{closed};
    my $now = Flip::Clock::now();
    my @jobs = grep { !$_->{gone} } values %{$self->{jobs}};
    my @moments = map { $_->{kill_at} ? $now + ENDING_PERIOD : $self->{until}{$_->{system}} } @jobs;
    my $reads = $self->{read_at} <= $now;
    push @moments, $self->{read_at} if !$reads;
    $self->{lines}->wait(@moments ? max(0, min(@moments) - $now) / 1000 : undef, $reads ? map { $_->pipes } @jobs : ()) or return;
    my $left = MOST_LINES;
    $left -= $_->forward($left) for @jobs;
    $self->{read_at} = Flip::Clock::now() + OUTPUT_PAUSE;
}

sub hear {
    my ($self, $line) = @_;
    my $lines = $self->{lines};
    if ($line =~ /^renew (\S+) (\d+)$/) {
        $self->{until}{$1} = $2;
    } elsif ($line =~ /^guard (\d+)$/) {
        # I3: without a lease, a job must be gone well within the guard. Other servers may not know of a longer one yet.
        $self->{urgent_grace} = $1 / 4;
        $_->{urgent_grace} = min($_->{urgent_grace}, $self->{urgent_grace}) for values %{$self->{jobs}};
    } elsif ($line =~ /^(\d+) clock$/) {
        $lines->say("$1", 'ok', sprintf '%.3f', Flip::Clock::told());
    } elsif (my ($id, $verb, $system, $datum, $json) = $line =~ /^(\d+) (alive|down) (\S+) (\S+) (.+)$/) {
        my $job = $self->{jobs}{"$system $datum"};
        return $lines->say($id, $job ? 'failed the former job has not ended' : $self->start($system, $datum, $json)) if $verb eq 'alive';
        return $lines->say($id, 'ok') if !$job;
        push @{$job->{downs}}, $id;
    } else {
        $lines->say('refused', substr $line, 0, 80);
    }
}

# Returns the answer.
sub start {
    my ($self, $system, $datum, $json) = @_;
    return "unleased the lease of $system has ended" if !$self->is_leased($system);
    my $mark = "$self->{tag} $$ " . ++$self->{started};
    my $job = eval { Flip::Job->start("$system $datum", $mark, Flip::Json::read_value($json)) } // return "failed $@";
    @$job{qw(system urgent_grace)} = ($system, $self->{urgent_grace});
    $self->{jobs}{$job->{name}} = $job;
    return 'ok';
}

sub is_leased {
    my ($self, $system) = @_;
    return !$self->{lines}{closed} && ($self->{until}{$system} // 0) > Flip::Clock::now();
}

# Ends the jobs that should end, and reports those that have.
sub look {
    my ($self) = @_;
    for my $job (values %{$self->{jobs}}) {
        $job->{unleased} ||= !$self->is_leased($job->{system});
        my $asked = $job->{unleased} || $job->{downs};
        next if !$job->has_ended && !$asked;
        $self->report_end($job) if !$asked && !$job->{kill_at};
        $job->terminate if !$job->{kill_at};
        my $now = Flip::Clock::now();
        $job->{kill_at} = min($job->{kill_at} // (), $now + $job->{$job->{unleased} ? 'urgent_grace' : 'grace'});
        $job->kill_all if $job->{kill_at} <= $now;
        $self->forget($job) if $job->is_gone && $asked;
    }
}

sub report_end {
    my ($self, $job) = @_;
    $job->forward(MOST_LINES);
    my $again = $job->{restart} eq 'always' || ($job->{restart} eq 'on-failure' && $job->{status});
    $self->{lines}->say($again ? 'failed' : 'finished', $job->{name}, $job->how_it_ended);
}

sub forget {
    my ($self, $job) = @_;
    $job->forward(MOST_LINES);
    delete $self->{jobs}{$job->{name}};
    $self->{lines}->say($_, 'ok') for @{$job->{downs} // []};
    my $others = grep { $_->{system} eq $job->{system} && $_->{unleased} } values %{$self->{jobs}};
    $self->{lines}->say('released', $job->{system}) if $job->{unleased} && !$others;
}

1;
