# The times at which addresses are announced: first at once, then after one pause after the other. Except for the first of a
# takeover, announcements on an interface keep a distance. So many addresses do not flood a network. Later rounds are slower,
# and each has another order: a network may let only some ARP packets a second through, and must not drop the same ones again.
package Flip::Announcements;
use strict;
use warnings;
use Flip::Announcer;
use Flip::Lines;

use constant {
    SLOWER => 5, # After the first two rounds, announcements keep so many times the `pace` of their place.
    CHOICE => 64, # So many of those that are due may be next.
    AFTER_A_TAKE => [300, 600, 1000, 1100],
    FOR_EVER => [1000, 10_000],
};

# Takes the pauses in milliseconds, whether the last one is repeated for ever, and a function that may forbid to announce a
# place.
sub new {
    my ($class, $pauses, $for_ever, $allowed) = @_;
    my $self = {pauses => [0, @$pauses], for_ever => $for_ever, allowed => $allowed // sub { 1 }, queues => {}, valid => {}};
    return bless {%$self, free_at => {}, announcers => {}, failing => {}}, $class;
}

# Announces these at once, and then after each pause.
sub begin {
    my ($self, $now, @places) = @_;
    for my $place (@places) {
        $self->announce($place);
        $self->follow($now, $place);
    }
}

# Announces these after each pause.
sub follow {
    my ($self, $now, @places) = @_;
    $self->queue($now, $_, 1) for @places;
}

# Announces these as soon as the pace allows, and then after each pause.
sub again {
    my ($self, $now, @places) = @_;
    $self->queue($now, $_, 0) for @places;
}

# There is one queue for each pause, in the order of the due times. Entries from before the latest start of a place are void.
sub queue {
    my ($self, $now, $place, $step, $ticket) = @_;
    $ticket //= $self->{valid}{$place->key} = {place => $place};
    my $at = $now + ($self->{for_ever} && $step == $#{$self->{pauses}} && $place->{refresh} || $self->{pauses}[$step]);
    my $queue = $self->{queues}{$place->{interface}}[$step] //= [];
    my $before = @$queue;
    $before-- while $before && $queue->[$before - 1][0] > $at;
    splice @$queue, $before, 0, [$at, $ticket, $step];
}

sub end {
    my ($self, @places) = @_;
    delete @{$self->{valid}}{map { $_->key } @places};
}

# The time of the next announcement; undefined if there is none.
sub due_at {
    my ($self) = @_;
    $self->{queues} = {} if !%{$self->{valid}} && %{$self->{queues}};
    my @moments;
    for my $name (keys %{$self->{queues}}) {
        my ($first) = sort { $a <=> $b } map { $_ && @$_ ? $_->[0][0] : () } @{$self->{queues}{$name}};
        next unless defined $first;
        my $free_at = $self->{free_at}{$name} // 0;
        push @moments, $first > $free_at ? $first : $free_at;
    }
    return (sort { $a <=> $b } @moments)[0];
}

# Announces what is due, one at most on each interface.
sub due {
    my ($self, $now) = @_;
    for my $name (keys %{$self->{queues}}) {
        $self->due_on($name, $now) if ($self->{free_at}{$name} // 0) <= $now;
    }
}

sub due_on {
    my ($self, $name, $now) = @_;
    for my $queue (map { $_ // () } @{$self->{queues}{$name}}) {
        while (@$queue && $queue->[0][0] <= $now) {
            my $due = 1;
            $due++ while $due < CHOICE && $queue->[$due] && $queue->[$due][0] <= $now;
            my ($at, $ticket, $step) = @{splice @$queue, rand $due, 1};
            my $place = $ticket->{place};
            next unless ($self->{valid}{$place->key} // 0) == $ticket;
            $self->announce($place);
            $self->{free_at}{$name} = $now + $place->{pace} * ($step < 2 || $self->{for_ever} ? 1 : SLOWER);
            $step++ if $step < $#{$self->{pauses}} or !$self->{for_ever};
            if ($step <= $#{$self->{pauses}}) {
                $self->queue($now, $place, $step, $ticket);
            } else {
                delete $self->{valid}{$place->key};
            }
            return;
        }
    }
}

# Reports a failure once for each interface, until it is over.
sub announce {
    my ($self, $place) = @_;
    return unless $self->{allowed}->($place);
    my $name = $place->{interface};
    eval {
        my $former = $self->{announcers}{$name};
        delete $self->{announcers}{$name} if $former && $former->{index} != $place->{index}; # The interface was made anew.
        $self->{announcers}{$name} = Flip::Announcer->new($name) unless exists $self->{announcers}{$name};
        if (my $announcer = $self->{announcers}{$name}) {
            $announcer->announce($place->{bytes});
            # Whoever announces for ever also hears the answer.
            $announcer->ask($place->{bytes}) if $self->{for_ever};
        }
        delete $self->{failing}{$name};
        1;
    } or do {
        delete $self->{announcers}{$name};
        warn "$Flip::Lines::PROGRAM: cannot announce $place->{address} on $name: $@" unless $self->{failing}{$name}++;
    };
}

1;
