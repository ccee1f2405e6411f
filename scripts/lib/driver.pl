#!/usr/bin/perl
# The address driver: driver.pl LOCK_FILE. Its protocol is in docs/reference/driver.md.
use strict;
use warnings;

BEGIN { unshift @INC, __FILE__ =~ m{^(.*)/} ? $1 : '.' }
use Cwd qw(abs_path);
use Fcntl qw(F_SETFD);
use Flip::Driver;
use Flip::Lines;
use Flip::Lock;

use constant PRIORITY => -15;

# The driver ends when its input closes. A service manager sends these signals to all processes, but the agent decides on the
# order.
$SIG{$_} = 'IGNORE' for qw(TERM INT HUP PIPE);
# The driver sleeps nearly always. When it wakes, addresses may have to go at once, also on a busy host. Needs root.
eval { setpriority 0, 0, PRIORITY };

my $path = $ARGV[0];
@ARGV == 1 && $path ne '' or Flip::Lines::failed('usage: ip_driver LOCK_FILE');
$^O eq 'linux' or Flip::Lines::failed("this driver is for Linux, not $^O: use \"alive\": \"ip_up\", \"down\": \"ip_down\"");
Flip::Lines::not_waiting(\*STDERR) if -p STDERR;
my $lines = Flip::Lines->new(\*STDIN, \*STDOUT);
my $lock = Flip::Lock::take($path, $lines);
fcntl $lock, F_SETFD, 0 or Flip::Lines::failed("cannot keep the lock $path: $!"); # Children hold it, too.
exit Flip::Driver->new($lines, sprintf 'flip_%08x', hash(abs_path($path)))->run;

# A number for a path (FNV-1a). It goes into the names of tables, and keeps two drivers on one host apart.
sub hash {
    my $hash = 0x811c9dc5;
    $hash = ($hash ^ $_) * 0x01000193 & 0xffffffff for unpack 'C*', $_[0];
    return $hash;
}
