# The place of an address: IP version, bytes, prefix and interface. Rules and error texts are those of ip_up and ip_down
# (addresses.sh).
package Flip::Place;
use strict;
use warnings;
use Socket qw(inet_pton inet_ntop AF_INET AF_INET6);
use Flip::Json;
use Flip::Netlink;
use Flip::Route;
use Flip::Rule;

use constant {
    SIOCGIFNAME => 0x8910, SIOCGIFINDEX => 0x8933,
    GET_LINK => 18, LINK_NAME => 3,
    LONGEST_INTERFACE => 15,
    PER_SECOND => 50, # Announcements on an interface.
};

my %MILLISECONDS = (s => 1000, m => 60_000, min => 60_000, h => 3_600_000, d => 86_400_000);

# The config that was read last, as text and as value. Thousands of addresses may have the same.
my ($last_json, $last_config) = ('');

# Reads a datum and its config. Dies with one line that says what is wrong, where, and what to do.
sub read_datum {
    my ($class, $system, $datum, $json) = @_;
    ($last_json, $last_config) = ($json, scalar eval { Flip::Json::read_value($json) }) if $json ne $last_json;
    my $config = $last_config;
    ref $config eq 'HASH' or die "the config of system \"$system\" is no JSON object\n";
    my ($address, $prefix) = split m{/}, $datum, 2;
    $address //= '';
    my $family = $address =~ /:/ ? 6 : 4;
    my $bytes = inet_pton($family == 6 ? AF_INET6 : AF_INET, $address)
        // die "\"$datum\" is not an IPv4 or IPv6 address: correct it in the system's \"data\"\n";
    my $single = $family == 6 ? 128 : 32;
    $prefix //= scalar_of($config, 'prefix');
    $prefix = $single if $prefix eq '' && $datum !~ m{/};
    $prefix =~ /^[1-9][0-9]{0,2}$/ && $prefix <= $single
        or die "\"$prefix\" is not a prefix of the address $address: it must be 1 to $single, in \"data\" or as \"prefix\" in the config\n";
    return bless {
        family => $family, bytes => $bytes, prefix => $prefix, address => inet_ntop($family == 6 ? AF_INET6 : AF_INET, $bytes),
        interface => interface(scalar_of($config, 'interface'), $system), system => $system,
        kernel_lease => $config->{kernel_lease} ? 1 : 0,
        routes => [$family == 4 ? routes($config, $system, $address) : ()],
        options($config),
    }, $class;
}

sub routes {
    my ($config, $system, $address) = @_;
    return Flip::Route->read_all(scalar_of($config, 'routes'), $system), Flip::Rule->read_all(scalar_of($config, 'rules'), $system, $address);
}

# The options of the address and of its announcements. `pace` and `refresh` are milliseconds.
sub options {
    my ($config) = @_;
    my $announce = ref $config->{announce} eq 'HASH' ? $config->{announce} : {};
    my ($rate) = scalar_of($announce, 'per_second') =~ /^([1-9]\d{0,3})$/;
    my ($amount, $unit) = scalar_of($announce, 'refresh') =~ /^(\d+(?:\.\d+)?) ?([a-z]*)$/;
    return (
        map({ $config->{$_} ? ($_ => scalar_of($config, $_)) : () } qw(label scope noprefixroute source)),
        tickle => scalar_of($config, 'connections') eq 'tickle',
        to => [grep { defined } ref $announce->{to} eq 'ARRAY' ? @{$announce->{to}} : ()],
        pace => 1000 / ($rate // PER_SECOND),
        $amount ? (refresh => $amount * ($MILLISECONDS{$unit} // 1)) : (),
    );
}

# The label, behind the real name of the interface. Programs take that part for an interface, and the kernel loads a module for
# a name that it does not know.
sub label {
    my ($self) = @_;
    return substr name_of($self->{index}) . ':' . $self->{label} =~ s/.*:|[^\w.-]//gsar, 0, LONGEST_INTERFACE;
}

# A place from a list of the kernel, without a config.
sub found {
    my ($class, $family, $bytes, $prefix, $index, $interface) = @_;
    return bless {
        family => $family, bytes => $bytes, prefix => $prefix, index => $index,
        address => inet_ntop($family == 6 ? AF_INET6 : AF_INET, $bytes), interface => $interface // '',
    }, $class;
}

sub scalar_of {
    my ($config, $key) = @_;
    my $value = $config->{$key};
    return defined $value && !ref $value ? $value : '';
}

# Finds the interface. `lo0`, the loopback of BSD and illumos, is `lo` where there is no lo0.
sub interface {
    my ($name, $system) = @_;
    $name ne '' or die "no interface is given: add \"interface\" to the config of system \"$system\"\n";
    $name !~ m{^-|[/\s]|^(?:\.\.?|all|default)$} && length $name <= LONGEST_INTERFACE
        or die "\"$name\" cannot be an interface: correct \"interface\" in the config of system \"$system\"\n";
    return $name eq 'lo0' && !index_of('lo0') ? 'lo' : $name;
}

# Questions about interfaces need a socket, of whatever kind.
my $any;

sub any_socket {
    return $any if $any;
    socket(my $new, AF_INET, Socket::SOCK_DGRAM(), 0) or die "socket: $!\n";
    return $any = $new;
}

# Whether an interface has this name, or this alternative name. Unlike an ioctl, the question loads no kernel module.
sub is_interface {
    my ($name) = @_;
    return 1 if $name !~ m{/|^(?:all|default|\.{0,2})$} && -d "/proc/sys/net/ipv4/conf/$name"; # These folders are no interfaces.
    my $question = pack('x16') . Flip::Netlink::attribute(LINK_NAME, "$name\0");
    my ($error) = Flip::Netlink->new(Flip::Netlink::ROUTE)->ask([GET_LINK, 0, $question]);
    return !$error;
}

# The number of an interface, 0 if there is none of this name.
sub index_of {
    my ($name) = @_;
    return 0 unless is_interface($name);
    my $question = pack 'a16 x24', $name;
    return ioctl(any_socket(), SIOCGIFINDEX, $question) ? unpack 'x16 i', $question : 0;
}

# The name of an interface, '' if there is none with this number.
sub name_of {
    my ($index) = @_;
    my $question = pack 'x16 i x20', $index;
    return ioctl(any_socket(), SIOCGIFNAME, $question) ? unpack 'Z16', $question : '';
}

# Sets the number of the interface. Returns whether the interface exists.
sub find_interface {
    my ($self) = @_;
    return $self->{index} = index_of($self->{interface});
}

# The name that the kernel uses now. The config may have an alternative name, and an interface may be renamed.
sub main_name {
    my ($self) = @_;
    return name_of($self->{index}) || $self->{interface};
}

sub no_interface {
    my ($self) = @_;
    my $server = $ENV{FLIP_SERVER} // 'ID';
    return "this host has no interface \"$self->{interface}\": correct \"interface\" in the config of system \"$self->{system}\""
        . " (or for this server alone, in servers.$server.config)";
}

# A key for this address on this interface, the same for all prefixes.
sub key {
    my ($self) = @_;
    return "$self->{index} $self->{address}";
}

# Whether this IPv4 address brings the subnet of another one to the same interface.
sub has_subnet_of {
    my ($self, $other) = @_;
    return if $self->{index} != $other->{index} || $self->{prefix} > $other->{prefix};
    my ($ours, $theirs) = map { unpack 'N', $_->{bytes} } $self, $other;
    return ($ours ^ $theirs) >> 32 - $other->{prefix} == 0;
}

sub with_prefix {
    my ($self) = @_;
    return "$self->{address}/$self->{prefix}";
}

1;
