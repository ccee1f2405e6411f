# A policy rule that comes with an IPv4 address. It is added, removed and put back like a route.
package Flip::Rule;
use strict;
use warnings;
use Socket qw(inet_pton AF_INET);
use Flip::Netlink;
use Flip::Route;

use constant {
    NEW => 32, DELETE => 33, EXCLUSIVE => 0x200,
    TO => 1, FROM => 2, PRIORITY => 6, TABLE => 15, TO_TABLE => 1,
    USUAL_PRIORITY => 1000, # Without one, the kernel would take each rule for a new one.
};

# Reads rules, separated by commas. Dies with one line that says what is wrong, where, and what to do.
sub read_all {
    my ($class, $text, $system, $address) = @_;
    return map {
        /^(?:(?:from|to) [\d.]+(?:\/\d+)? )*table \d+(?: priority \d+)?$/
            or die "\"$_\" is not a rule: correct \"rules\" in the config of system \"$system\", such as \"table 100\"\n";
        bless {kind => 'rule', text => $_, priority => USUAL_PRIORITY, /^table/ ? (from => $address) : (), split}, $class;
    } split /\s*,\s*/, $text;
}

sub request {
    my ($self, $type) = @_;
    my %attributes = (PRIORITY, pack('L', $self->{priority}), TABLE, pack('L', $self->{table}));
    my %length = (from => 0, to => 0);
    for my $side (grep { $self->{$_} } keys %length) {
        my ($network, $length) = split m{/}, $self->{$side};
        $attributes{$side eq 'to' ? TO : FROM} = inet_pton(AF_INET, $network) // '';
        $length{$side} = $length // 32;
    }
    my $header = pack 'C C C x4 C x4', AF_INET, @length{qw(to from)}, TO_TABLE;
    my $body = join '', $header, map { Flip::Netlink::attribute($_, $attributes{$_}) } sort keys %attributes;
    return $type == Flip::Route::NEW ? [NEW, Flip::Netlink::CREATE | EXCLUSIVE, $body] : [DELETE, 0, $body];
}

1;
