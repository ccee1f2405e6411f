# A route that comes with an IPv4 address, as ip_up.sh adds it with `ip`.
package Flip::Route;
use strict;
use warnings;
use Socket qw(inet_pton AF_INET);
use Flip::Netlink;

use constant {
    NEW => 24, DELETE => 25,
    DESTINATION => 1, INTERFACE => 4, GATEWAY => 5, METRIC => 6, SOURCE => 7, TABLE => 15,
    MAIN => 254, STATIC => 4, UNICAST => 1, ON_LINK => 4, UNIVERSE => 0, LINK => 253,
};

# Reads routes, separated by commas. Dies with one line that says what is wrong, where, and what to do.
sub read_all {
    my ($class, $text, $system) = @_;
    return map { $class->read_text(s/^\s+|\s+$//gr, $system) } split /,/, $text;
}

sub read_text {
    my ($class, $text, $system) = @_;
    my ($destination, @words) = split ' ', $text;
    my $route = bless {kind => 'route', text => $text, table => MAIN, flags => 0}, $class;
    my ($network, $length) = split m{/}, $destination // '', 2;
    ($network, $length) = ('0.0.0.0', 0) if ($destination // '') eq 'default';
    $route->{length} = $length // 32;
    my $good = defined($route->{network} = inet_pton(AF_INET, $network // '')) && $route->{length} =~ /^\d{1,2}$/ && $route->{length} <= 32;
    while ($good && @words) {
        my $word = shift @words;
        if ($word eq 'via') {
            $good = defined($route->{gateway} = inet_pton(AF_INET, shift(@words) // ''));
        } elsif ($word eq 'onlink') {
            $route->{flags} = ON_LINK;
        } else {
            $good = $word =~ /^(?:table|metric)$/ && ($route->{$word} = shift(@words) // '') =~ /^[1-9]\d{0,8}$/;
        }
    }
    $good or die "\"$text\" is not a route: correct \"routes\" in the config of system \"$system\", such as \"default via 192.0.2.1\"\n";
    return $route;
}

# The request that adds or removes the route. It names the address as its source, so no other address needs it.
sub request {
    my ($self, $type, $place) = @_;
    my %attributes = (DESTINATION, $self->{network}, INTERFACE, pack('L', $place->{index}), SOURCE, $place->{bytes}, TABLE, pack('L', $self->{table}));
    $attributes{+GATEWAY} = $self->{gateway} if defined $self->{gateway};
    $attributes{+METRIC} = pack 'L', $self->{metric} if defined $self->{metric};
    my $table = $self->{table} < 256 ? $self->{table} : 0;
    my $scope = defined $self->{gateway} ? UNIVERSE : LINK;
    my $header = pack 'C C C C C C C C L', AF_INET, $self->{length}, 0, 0, $table, STATIC, $scope, UNICAST, $self->{flags};
    return [$type, $type == NEW ? Flip::Netlink::CREATE : 0, join '', $header, map { Flip::Netlink::attribute($_, $attributes{$_}) } sort keys %attributes];
}

1;
