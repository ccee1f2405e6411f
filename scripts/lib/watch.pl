#!/usr/bin/perl
# The address watch. Its protocol is in docs/reference/watch.md.
use strict;
use warnings;

BEGIN { unshift @INC, __FILE__ =~ m{^(.*)/} ? $1 : '.' }
use Flip::Lines;
use Flip::Watch;

use constant PRIORITY => -15;

# Like the driver, the watch ends only when its input closes.
$SIG{$_} = 'IGNORE' for qw(TERM INT HUP PIPE);
# The watch sleeps nearly always. When it wakes, an address may be on two hosts. Needs root.
eval { setpriority 0, 0, PRIORITY };

$Flip::Lines::PROGRAM = 'ip_watch';
@ARGV == 0 or Flip::Lines::failed('usage: ip_watch');
$^O eq 'linux' or Flip::Lines::failed("only on Linux, not on $^O, is it possible to hear who else has an address");
Flip::Lines::not_waiting(\*STDERR) if -p STDERR;
exit Flip::Watch->new(Flip::Lines->new(\*STDIN, \*STDOUT))->run;
