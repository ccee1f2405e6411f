# The driver protocol (docs/reference/driver.md), and the main loop of the address driver.
package Flip::Driver;
use strict;
use warnings;
use Flip::Clock;
use Flip::Holdings;
use Flip::Lines;
use Flip::Will;

use constant {
    VERSION => 1,
    LOOK_PERIOD => 60_000,       # Milliseconds between two looks for lost addresses.
    LOOK_PERIOD_UNTOLD => 2000,  # The same, if the kernel does not report changes.
    SOON => 50,                  # Milliseconds from a report to the look. More reports may follow.
    SILENCE => 40,               # Milliseconds of silence of the agent before the last will is sent with the input still open.
    RETRY_PERIOD => 1000,        # Milliseconds between two tries to release or to look, while the agent lives.
    LAST_TRIES => 3,             # Tries to release when the agent is gone.
    LAST_PAUSE => 0.1,           # Seconds between these.
    LONGEST_LEASE => 86_400_000, # A day, in milliseconds. A longer lease must be a mistake.
};

my %VERB = (alive => \&alive, down => \&down, will => \&will, nowill => \&nowill, clock => \&clock);

sub new {
    my ($class, $lines, $tag) = @_;
    return bless {
        lines => $lines, holdings => Flip::Holdings->new($tag), will => undef, will_at => undef, silence => SILENCE,
        ending => {}, look_at => 0,
    }, $class;
}

# Runs until the agent is gone, or the last will is sent. Returns the exit code.
sub run {
    my ($self) = @_;
    my ($lines, $holdings) = @$self{qw(lines holdings)};
    my $why_not = $holdings->prepare;
    warn 'ip_driver: no kernel leases on this host: ' . $why_not =~ s/\n\z//r . "\n" if $why_not ne '';
    $lines->say('hello', VERSION, 'will', 'kernel_lease=' . ($why_not eq '' ? 'nftables' : 'none'));
    $self->look_later(Flip::Clock::now());
    my $gone = 0;
    my $fine = eval {
        $lines->write_on;
        while (!$lines->{closed} && !$gone) {
            my $news = $lines->wait($self->seconds_to_wait, $holdings->sockets);
            $self->hear($lines->received) unless $lines->{closed};
            $gone = $self->look_at_clock($news) unless $lines->{closed};
            $lines->write_on;
        }
        1;
    };
    return 0 if $fine && $gone;
    warn "ip_driver: $@" unless $fine;
    return $self->end;
}

sub seconds_to_wait {
    my ($self) = @_;
    my $holdings = $self->{holdings};
    my @moments = (values %{$self->{ending}}, $self->{will_at}, $holdings->{announcements}->due_at // ());
    push @moments, $self->{look_at} unless $holdings->is_empty;
    push @moments, $holdings->{until}{$_} for $holdings->systems;
    @moments = sort { $a <=> $b } grep { defined } @moments;
    return unless @moments;
    my $left = $moments[0] - Flip::Clock::now();
    return $left > 0 ? $left / 1000 : 0;
}

# Carries out the lines in their order. Successive requests of one kind are one step. The agent renews each system before its
# first `alive`. Such a renewal goes ahead of the `alive`s of other systems, so that all of them remain one step.
sub hear {
    my ($self, @lines) = @_;
    my ($verb, @same, @ahead, %acquires) = ('');
    my $finish = sub {
        $self->carry_out('renew', splice @ahead);
        $self->carry_out($verb, splice @same);
        ($verb, %acquires) = ('');
    };
    for my $line (@lines) {
        if (!@same && $line =~ /^(\d{1,18}) clock$/) { # This comes every second, so it takes the shortest way.
            $self->{lines}{unwritten} .= sprintf "%s ok %.3f\n", "$1", Flip::Clock::told();
            next;
        }
        my ($new, $request) = request_in($line);
        if (!defined $new) {
            $finish->();
            $self->hear_other($line);
        } elsif ($new eq 'renew' && $verb eq 'alive' && !$acquires{$request->{system}}) {
            push @ahead, $request;
        } else {
            $finish->() if $new ne $verb;
            $verb = $new;
            push @same, $request;
            $acquires{Flip::Lines::decoded($request->{rest} =~ s/ .*//r)} = 1 if $verb eq 'alive';
        }
    }
    $finish->();
    # `clock` is no sign of life: an agent whose core hangs may still ask for it.
    $self->listen_on if defined $self->{will_at} && grep { !/^\d+ clock$/ } @lines;
    # `down` proves that the core lives. On a busy host, its `nowill` may come later than the silence allows.
    $self->{will_at} = undef if grep { /^\d+ down / } @lines;
}

# The verb and the request in a line. Nothing for an unknown line.
sub request_in {
    my ($line) = @_;
    if (my ($system, $until) = $line =~ /^renew (\S+) (\d{1,15}(?:\.\d+)?)$/) {
        return ('renew', {system => Flip::Lines::decoded($system), until => $until});
    }
    return $line =~ /^(\d{1,18}) (\w+)(?: (.*))?$/ && $VERB{$2} ? ("$2", {id => $1, rest => $3 // ''}) : ();
}

sub hear_other {
    my ($self, $line) = @_;
    my $lines = $self->{lines};
    if ($line =~ /^(\d{1,18})(?: |$)/) {
        $lines->say($1, 'failed', 'no such request');
    } else {
        $lines->say('refused', substr $line, 0, 80);
    }
}

# Carries out requests of one kind, and answers each of them, whatever happens.
sub carry_out {
    my ($self, $verb, @requests) = @_;
    return unless @requests;
    return $self->renew(@requests) if $verb eq 'renew'; # Only a refusal is answered.
    $self->{lines}->write_on; # No earlier answer waits for this work.
    my $done = eval { $VERB{$verb}->($self, @requests); 1 };
    my $why = $@;
    for my $each (grep { !$done } @requests) {
        $each->{wrong} = $why if ($each->{wrong} // '') eq '';
    }
    for my $each (@requests) {
        my $wrong = $each->{wrong} // '';
        $self->{lines}->say($each->{id}, $wrong eq '' ? ('ok', $each->{answer} // ()) : ($each->{unleased} ? 'unleased' : 'failed', $wrong));
    }
    $self->{lines}->write_on;
    my $holdings = $self->{holdings};
    $holdings->after_release;
    $holdings->announce(map { $_->{place} } grep { ($_->{wrong} // '') eq '' } @requests) if $verb eq 'alive';
}

# Reads SYSTEM DATUM CONFIG_JSON in each request. Returns the requests that have them.
sub data_in {
    my ($self, @requests) = @_;
    return grep {
        my $each = $_;
        my ($system, $datum, $config) = $each->{rest} =~ /^(\S+) (\S+) (.+)$/;
        @$each{qw(system datum config)} = (map({ Flip::Lines::decoded($_ // '') } $system, $datum), $config);
        $each->{wrong} = 'SYSTEM DATUM CONFIG_JSON is missing' unless defined $config;
        defined $config;
    } @requests;
}

sub alive {
    my ($self, @requests) = @_;
    my @asked;
    for my $each ($self->data_in(@requests)) {
        if (exists $self->{ending}{$each->{system}}) {
            $each->{wrong} = "$each->{system} is not yet released";
        } else {
            push @asked, $each;
        }
    }
    $self->{holdings}->take(@asked);
}

sub down {
    my ($self, @requests) = @_;
    my $holdings = $self->{holdings};
    my @asked = $self->data_in(@requests);
    $holdings->give_back(@asked);
    # This may have released the last datum that was stuck. Then the system is free at once, and not at the next try.
    my %asked = map { $_->{system} => 1 } @asked;
    for my $system (grep { exists $self->{ending}{$_} && !$holdings->of_system($_) } sort keys %asked) {
        $self->released($system);
    }
}

# Reports that the lease of a system has ended, and that nothing of it is held any more.
sub released {
    my ($self, $system) = @_;
    delete $self->{ending}{$system};
    $self->{lines}->say('released', Flip::Lines::encoded($system));
    $self->listen_on;
}

# Renews the leases of all these systems in one step.
sub renew {
    my ($self, @requests) = @_;
    my $now = Flip::Clock::now();
    my $holdings = $self->{holdings};
    my %until;
    for my $each (@requests) {
        my ($system, $until) = @$each{qw(system until)};
        $each->{wrong} = $until <= $now ? 'too late by ' . int($now - $until) . ' ms' : $until > $now + LONGEST_LEASE ? 'longer than a day' : undef;
        defined $each->{wrong} ? $holdings->without_lease($system) : ($until{$system} = $until);
    }
    my %wrong = %until ? eval { $holdings->renew(%until) } : ();
    for my $each (@requests) {
        my $wrong = $each->{wrong} // $wrong{$each->{system}} // $@;
        $self->{lines}->say('refused', 'renew', Flip::Lines::encoded($each->{system}), $wrong) if $wrong ne '';
    }
}

sub will {
    my ($self, @requests) = @_;
    for my $each (@requests) {
        my $will = eval { Flip::Will->read_words(split / /, $each->{rest}) };
        $self->{will} = $will if $will;
        $each->{wrong} = $@ unless $will;
    }
}

sub nowill {
    my ($self) = @_;
    $self->{will} = undef;
}

sub clock {
    my ($self, @requests) = @_;
    $_->{answer} = sprintf '%.3f', Flip::Clock::told() for @requests;
}

# Makes the last will due, unless the agent speaks in time. A living agent answers `released`.
sub listen_on {
    my ($self) = @_;
    $self->{will_at} = Flip::Clock::now() + $self->{silence};
}

# Does everything that is due. Returns whether the last will was sent: then the driver must exit.
sub look_at_clock {
    my ($self, $news) = @_;
    my $holdings = $self->{holdings};
    my $now = Flip::Clock::now();
    my $until = $holdings->{until};
    my %due = map { $_ => 1 } grep { ($until->{$_} // $now + 1) <= $now } $holdings->systems;
    $due{$_} = 1 for keys %{$self->{ending}};
    $self->end_systems($now, grep { ($self->{ending}{$_} // 0) <= $now } sort keys %due);
    $self->listen_on if %due;
    $self->{will_at} = undef unless $self->{will} && $holdings->is_empty;
    if (defined $self->{will_at} && $self->{will_at} <= $now) {
        $self->{lines}->write_on;
        $self->last_will;
        return 1;
    }
    $self->{look_at} = $now + SOON if $news && $holdings->changed && $self->{look_at} > $now + SOON;
    if ($self->{look_at} <= $now) {
        my $lost = $holdings->lost;
        $self->{lines}->say('lost', map { Flip::Lines::encoded($_) } @$_{qw(system datum)}) for @{$lost // []};
        $self->look_later($now);
        $self->{look_at} = $now + RETRY_PERIOD unless $lost;
    }
    $holdings->{announcements}->due($now);
    return 0;
}

sub look_later {
    my ($self, $now) = @_;
    $self->{look_at} = $now + ($self->{holdings}->sockets ? LOOK_PERIOD : LOOK_PERIOD_UNTOLD);
}

# Releases all data of the systems whose leases have ended. They go together: each release waits for the kernel, and one after
# the other they would outlast the guard.
sub end_systems {
    my ($self, $now, @systems) = @_;
    return unless @systems;
    my ($lines, $holdings) = @$self{qw(lines holdings)};
    my %is_due = map { $_ => 1 } @systems;
    my @places = grep { $is_due{$_->{system}} } $holdings->everything;
    my @wrong = $holdings->release(@places);
    for my $at (grep { $wrong[$_] ne '' } 0 .. $#places) {
        my ($system, $datum) = @{$places[$at]}{qw(system datum)};
        $lines->say('unreleased', map({ Flip::Lines::encoded($_) } $system, $datum), $wrong[$at]);
        $self->{ending}{$system} = $now + RETRY_PERIOD;
        delete $is_due{$system};
    }
    $self->released($_) for sort keys %is_due;
    $lines->write_on;
    $holdings->after_release;
}

# The agent is gone: releases everything, and then sends the last will. If anything is left, sends none. Returns the exit code.
sub end {
    my ($self) = @_;
    my $holdings = $self->{holdings};
    my @wrong;
    for my $try (1 .. LAST_TRIES) {
        select undef, undef, undef, LAST_PAUSE if $try > 1;
        @wrong = eval { grep { $_ ne '' } $holdings->release($holdings->everything) };
        @wrong = ($@) if $@;
        last unless @wrong;
    }
    if (@wrong) {
        warn 'ip_driver: ' . s/\n\z//r . "\n" for @wrong;
        $holdings->after_release;
        return 1;
    }
    $self->last_will;
    return 0;
}

sub last_will {
    my ($self) = @_;
    $self->{will}->send_all if $self->{will};
    $self->{holdings}->close;
}

1;
