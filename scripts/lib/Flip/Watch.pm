# The protocol of the address watch (docs/reference/watch.md), and its main loop.
package Flip::Watch;
use strict;
use warnings;
use Flip::Addresses;
use Flip::Announcements;
use Flip::Clock;
use Flip::Contacts;
use Flip::Ear;
use Flip::Greetings;
use Flip::Lines;
use Flip::Netlink;
use Flip::Place;
use Flip::Route;

use constant {
    VERSION => 1,
    LOOK_PERIOD => 60_000, # Most milliseconds between two looks at the interfaces and their addresses.
    ROUTE_PERIOD => 2500,  # The same, while routes come with an address.
    LISTEN_PAUSE => 20,    # Milliseconds between two readings of packets. So a flood cannot fill a processor.
    SOON => 100,           # Milliseconds until the first look at a new address.
    GONE_AFTER => 2000,    # Milliseconds for which an address must be missing before it counts as gone.
    OWN_PERIOD => 50,      # Milliseconds for which the list of this host's hardware addresses is kept.
    TOLD_PERIOD => 1000,   # Milliseconds between two reports of the same rival.
    ASK_PERIOD => 50,      # Milliseconds between two questions whether an address is free.
    FREE_AFTER => 150,     # Milliseconds without an answer, after which it counts as free.
    USED_AFTER => 6000,    # Milliseconds with answers, after which it counts as used. An agent removes a stray one in 5000.
    MOST_RIVALS => 8,      # Rivals of one address that are reported in that time.
    MOST_REPORTS => 1000,  # Rivals of all addresses that are reported in that time. Each costs the agent a step.
    LONGEST_LEAVE => 86_400_000,
    GET_LINK => 18, IFLA_ADDRESS => 1, IFLA_PERM_ADDRESS => 54,
};

sub new {
    my ($class, $lines) = @_;
    my $self = bless {
        lines => $lines, addresses => Flip::Addresses->new, links => Flip::Netlink->new(Flip::Netlink::ROUTE),
        places => {}, questions => {}, by_address => {}, ears => {}, deaf => {},
        look_at => 0, own => {}, own_until => 0, leave_until => 0, asked => 1, listen_at => 0, reported_at => 0,
        reports => 0, reports_until => 0, waiting => {}, waiting_until => 0,
    }, $class;
    $self->{addresses}->listen;
    # If that fails, the agent looks by itself now and then.
    $self->{changes} = eval { Flip::Netlink->new(Flip::Netlink::ROUTE, Flip::Addresses::OF_LINKS | Flip::Addresses::OF_ADDRESSES) };
    $self->{announcements} = Flip::Announcements->new(Flip::Announcements::FOR_EVER, 1, sub { $self->may_announce($_[0]) });
    $self->{contacts} = Flip::Contacts->new($lines);
    $self->{greetings} = Flip::Greetings->new(@$self{qw(contacts addresses)}, sub { $self->is_here($_[0]) });
    return $self;
}

# Runs until the agent is gone. Returns the exit code.
sub run {
    my ($self) = @_;
    my $lines = $self->{lines};
    $lines->say('hello', VERSION);
    $lines->write_on;
    while (!$lines->{closed}) {
        my @changes = $self->{changes} // ();
        my @sockets = (map({ $_->{socket} } @changes), $self->sockets);
        my $news = $lines->wait(scalar $self->seconds_to_wait, @sockets);
        $self->changed(map { $_->heard } @changes) if $news;
        $self->hear($_) for $lines->received;
        last if $lines->{closed};
        my $now = Flip::Clock::now();
        $self->{listen_at} = 0 if $self->{listen_at} <= $now;
        $self->listen($now) if $news || %{$self->{questions}}; # An answer may have come meanwhile.
        $self->report_waiting($now);
        $self->look($now) if $self->{look_at} <= $now;
        $self->announce_due($now);
        $self->{contacts}->due($now);
        $self->ask_on($now);
        $lines->write_on;
    }
    return 0;
}

# The sockets for packets, except in the pause after a reading.
sub sockets {
    my ($self) = @_;
    return $self->{listen_at} ? () : map { $_->sockets } values %{$self->{ears}};
}

# Passes on reports of the kernel, and looks soon. Of a stream of addresses, the agent hears now and then.
sub changed {
    my ($self, @reports) = @_;
    my $soon = Flip::Clock::now() + SOON;
    my $is_first = @reports && $self->{reported_at} < $soon - TOLD_PERIOD;
    $self->{lines}->say('links') if grep { $_->[0] < Flip::Addresses::NEW } @reports;
    $self->{lines}->say('addresses') if $is_first;
    $self->{reported_at} = $soon if $is_first;
    $self->{look_at} = $soon if @reports && $self->{look_at} > $soon;
}

sub seconds_to_wait {
    my ($self) = @_;
    return unless %{$self->{places}} || defined $self->{contacts}->due_at;
    my @questions = map { @$_{qw(next_at free_at)} } values %{$self->{questions}};
    my @pauses = grep { $_ } @$self{qw(listen_at waiting_until)};
    my ($first) = sort { $a <=> $b } $self->{look_at}, @pauses, $self->announcing_at, $self->{contacts}->due_at, @questions;
    my $left = $first - Flip::Clock::now();
    return $left > 0 ? $left / 1000 : 0;
}

# Carries out one line of the agent.
sub hear {
    my ($self, $line) = @_;
    my $now = Flip::Clock::now();
    my $wrong = '';
    if ($line =~ /^watch (\S+) (\S+) (.+)$/) {
        $wrong = eval { $self->watch($now, Flip::Lines::decoded($1), Flip::Lines::decoded($2), $3); '' } // $@;
    } elsif ($line =~ /^ask (\S+) (\S+) (.+)$/) {
        my $name = named($1, $2);
        eval { $self->ask($now, Flip::Lines::decoded($1), Flip::Lines::decoded($2), $3); 1 } or do {
            # Where nobody can be asked, nobody has it. `alive` says what is wrong.
            $self->unwatch($name);
            $self->{lines}->say('free', $name);
        };
    } elsif ($line =~ /^unwatch (\S+) (\S+)$/) {
        $self->unwatch(named($1, $2));
    } elsif ($line =~ /^defend (\S+) (\S+)$/) {
        my $place = $self->{places}{named($1, $2)};
        $self->{announcements}->announce({%$place, defended => 1}) if $place;
    } elsif ($line =~ /^renew (\d{1,9})$/ && $1 <= LONGEST_LEAVE) {
        $self->{leave_until} = $now + $1;
        $self->{asked} = 0;
    } elsif ($line =~ /^neighbours\b(.*)$/) {
        $self->{contacts}{interfaces} = [map { Flip::Lines::decoded($_) } split ' ', $1];
    } elsif ($line =~ /^contacts (.*)$/) {
        $self->{contacts}->learn($now, split ' ', $1);
    } elsif ($line eq 'announce') {
        $self->announce_all($now);
    } elsif ($line eq 'echo') {
        $self->{lines}->say('echo');
        $self->{look_at} = $now if !$self->{changes} || %{$self->{deaf}}; # No report would come.
    } else {
        $wrong = 'no such request';
    }
    $self->{lines}->say('refused', substr($line, 0, 80), $wrong) if $wrong ne '';
}

sub named { return "$_[0] $_[1]" } # Both encoded as in lines.

sub watch {
    my ($self, $now, @datum) = @_;
    my $place = $self->hear_of(@datum);
    # Whoever acquired it announces it for the first seconds.
    $self->{announcements}->follow($now, $place);
    $self->{greetings}->begin($place);
    $self->{contacts}{tickled}{$place->{name}} = $place if $place->{tickle};
    $self->{look_at} = $now + SOON if $self->{look_at} > $now + SOON;
}

# Begins to ask whether another host has an address that is not held here.
sub ask {
    my ($self, $now, @datum) = @_;
    my $place = $self->hear_of(@datum);
    $self->{ears}{$place->{interface}} or die "nobody is heard\n";
    $self->{questions}{$place->{name}} = {next_at => $now, free_at => $now + FREE_AFTER, used_at => $now + USED_AFTER};
}

# Repeats each question, and answers the agent when it is settled.
sub ask_on {
    my ($self, $now) = @_;
    for my $name (sort keys %{$self->{questions}}) {
        my $place = $self->{places}{$name};
        my $question = $self->{questions}{$name};
        if ($question->{free_at} <= $now || $question->{used_at} <= $now) {
            my $used = $question->{free_at} > $now;
            $self->{lines}->say($used ? ('used', $name, shown($question->{mac})) : ('free', $name));
            $self->unwatch($name);
        } elsif ($question->{next_at} <= $now) {
            $question->{next_at} = $now + ASK_PERIOD;
            # One that cannot be sent gets no answer.
            eval { $self->{ears}{$place->{interface}}->ask($place->{bytes}) };
        }
    }
}

# Notes an address, and listens to who claims it.
sub hear_of {
    my ($self, $system, $datum, $json) = @_;
    my $place = Flip::Place->read_datum($system, $datum, $json);
    $place->find_interface or die $place->no_interface . "\n";
    my $name = $place->{name} = named(Flip::Lines::encoded($system), Flip::Lines::encoded($datum));
    $self->unwatch($name);
    $self->{places}{$name} = $place;
    $self->{by_address}{$place->{interface}}{$place->{bytes}}{$name} = 1;
    $self->open_ear($place->{interface}, $place->{bytes});
    return $place;
}

sub unwatch {
    my ($self, $name) = @_;
    my $place = delete $self->{places}{$name} // return;
    delete $self->{$_}{$name} for qw(questions waiting);
    delete $self->{contacts}{tickled}{$name};
    $self->{greetings}->end($place);
    my ($interface, $bytes) = @$place{qw(interface bytes)};
    my $there = $self->{by_address}{$interface};
    delete $there->{$bytes}{$name};
    return if %{$there->{$bytes}};
    delete $there->{$bytes};
    $self->{announcements}->end($place);
    return if %$there;
    delete $self->{$_}{$interface} for qw(by_address ears deaf);
}

# Announces what is due. Without a lease that waits, and the agent is asked for one.
sub announce_due {
    my ($self, $now) = @_;
    return if !grep { $_ <= $now } $self->announcing_at;
    if ($self->{leave_until} > $now) {
        $_->due($now) for @$self{qw(announcements greetings)};
    } else {
        $self->{lines}->say('lease');
        $self->{asked} = 1;
    }
}

sub announcing_at {
    my ($self) = @_;
    return $self->{asked} ? () : grep { defined } map { $_->due_at } @$self{qw(announcements greetings)};
}

sub announce_all {
    my ($self, $now) = @_;
    $self->{announcements}->again($now, map { $self->{places}{$_} } sort keys %{$self->{places}});
}

# Whether an address may be announced: it must be here, and the agent must have a lease. A server that may have been replaced
# must not draw clients away from its successor.
sub may_announce {
    my ($self, $place) = @_;
    return 0 unless $place->{defended} || $self->{leave_until} > Flip::Clock::now();
    return $self->is_here($place);
}

sub is_here {
    my ($self, $place) = @_;
    return scalar grep { !$_->{unusable} } @{$self->{addresses}->followed->{Flip::Place::key($place)} // []};
}

# Reads what other hosts sent.
sub listen {
    my ($self, $now) = @_;
    $self->{listen_at} = $now + LISTEN_PAUSE;
    for my $interface (keys %{$self->{ears}}) {
        my @heard = eval { $self->{ears}{$interface}->heard };
        $self->is_deaf($interface, $@) if $@;
        $self->consider($interface, @$_) for @heard;
    }
}

sub consider {
    my ($self, $interface, $address, $mac) = @_;
    my $names = $self->{by_address}{$interface}{$address} // return;
    my $now = Flip::Clock::now();
    return if $self->is_own($now, $mac);
    for my $name (sort keys %$names) {
        if (my $question = $self->{questions}{$name}) {
            @$question{qw(mac free_at)} = ($mac, $now + FREE_AFTER);
            next;
        }
        $self->report($now, $name, $mac);
    }
}

# Reports a rival. Beyond the limits, the latest claim of an address waits. If it were dropped, the clients would stay with the rival.
sub report {
    my ($self, $now, $name, $mac) = @_;
    my $told = $self->{places}{$name}{told} //= {};
    delete @$told{grep { $told->{$_} <= $now - TOLD_PERIOD } keys %$told};
    @$self{qw(reports reports_until)} = (0, $now + TOLD_PERIOD) if $self->{reports_until} <= $now;
    if (exists $told->{$mac} || keys %$told >= MOST_RIVALS || ++$self->{reports} > MOST_REPORTS) {
        $self->{waiting}{$name} = $mac;
        $self->{waiting_until} ||= $now + TOLD_PERIOD;
        return;
    }
    delete $self->{waiting}{$name};
    $told->{$mac} = $now;
    $self->{lines}->say('rival', $name, shown($mac));
}

sub report_waiting {
    my ($self, $now) = @_;
    return if !$self->{waiting_until} || $self->{waiting_until} > $now;
    $self->{waiting_until} = 0;
    my %waiting = %{$self->{waiting}};
    $self->report($now, $_, $waiting{$_}) for keys %waiting;
}

sub shown { return join ':', map { sprintf '%02x', ord } split //, $_[0] }

# Whether a hardware address is one of this host. A bond, a bridge or a switch may return our own packets.
sub is_own {
    my ($self, $now, $mac) = @_;
    return 1 if $self->{own}{$mac} && $self->{own_until} > $now;
    if ($self->{own_until} <= $now) {
        $self->{own} = {};
        for my $each ($self->{links}->list(GET_LINK, pack 'C x S i L L', 0, 0, 0, 0, 0)) {
            my $attributes = Flip::Netlink::attributes(substr $each->[1], 16);
            $self->{own}{$_} = 1 for grep { defined } @$attributes{+IFLA_ADDRESS, +IFLA_PERM_ADDRESS};
        }
        $self->{own_until} = $now + OWN_PERIOD;
    }
    return exists $self->{own}{$mac};
}

# Looks at the interfaces. One may go, and come back with the same name and another number.
sub look {
    my ($self, $now) = @_;
    $self->{look_at} = $now + LOOK_PERIOD;
    for my $interface (keys %{$self->{by_address}}) {
        my $index = Flip::Place::index_of($interface);
        my $ear = $self->{ears}{$interface};
        next if $ear && $ear->{index} == $index;
        delete $self->{ears}{$interface};
        my @places = grep { $_->{interface} eq $interface && $_->{index} != $index } values %{$self->{places}};
        $self->{announcements}->end(@places);
        $_->{index} = $index for @places;
        $self->{announcements}->follow($now, @places);
        $self->open_ear($interface);
    }
    $self->miss($now) if %{$self->{places}};
    $self->put_back_routes($now);
}

# Adds the routes that come with the addresses here, if they are gone. The kernel deletes them while an interface is down. If
# one cannot be added, whoever acquires the address says why.
sub put_back_routes {
    my ($self, $now) = @_;
    my @with_routes = grep { $_->{seen} && @{$_->{routes}} } values %{$self->{places}} or return;
    $self->{look_at} = $now + ROUTE_PERIOD if $self->{look_at} > $now + ROUTE_PERIOD;
    for my $each ($self->{addresses}->change_routes(Flip::Route::NEW, @with_routes)) {
        my ($place, $route, $error) = @$each;
        warn "ip_watch: the $route->{kind} \"$route->{text}\" of $place->{address} was gone, and is back\n" if !$error;
    }
}

# Reports, once, each address that was on its interface and is gone, or is a duplicate to the kernel. One that never was there is
# held in another way, by a script of the user's own.
sub miss {
    my ($self, $now) = @_;
    my $present = eval { $self->{addresses}->followed } // return; # Without a list nothing counts as gone.
    for my $name (sort keys %{$self->{places}}) {
        my $place = $self->{places}{$name};
        if (grep { !$_->{duplicate} } @{$present->{$place->key} // []}) {
            $place->{seen} = 1;
            delete $place->{missed_at};
        } elsif ($place->{seen}) {
            $place->{missed_at} //= $now;
            my $gone_at = $place->{missed_at} + GONE_AFTER;
            if ($gone_at > $now) {
                $self->{look_at} = $gone_at if $gone_at < $self->{look_at};
                next;
            }
            $self->{lines}->say('gone', $name);
            delete @$place{qw(seen missed_at)};
        }
    }
}

# Listens on an interface. An ear that is open already needs to know only the new addresses.
sub open_ear {
    my ($self, $interface, @new) = @_;
    eval {
        my $ear = $self->{ears}{$interface} // Flip::Ear->new($interface);
        if ($ear) {
            @new = keys %{$self->{by_address}{$interface}} unless $self->{ears}{$interface};
            $ear->hear_ipv6 if grep { length == 16 } @new;
            $self->{ears}{$interface} = $ear;
            $self->{lines}->say('hears', $interface) if delete $self->{deaf}{$interface};
        }
        1;
    } or $self->is_deaf($interface, $@);
}

sub is_deaf {
    my ($self, $interface, $why) = @_;
    delete $self->{ears}{$interface};
    $self->{lines}->say('deaf', $interface, $why) unless $self->{deaf}{$interface}++;
}

1;
