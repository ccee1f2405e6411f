#!/usr/bin/perl
# The driver of jobs: jobs.pl LOCK_FILE. It runs whatever it is told, so no configuration can name it.
use strict;
use warnings;

BEGIN { unshift @INC, __FILE__ =~ m{^(.*)/} ? $1 : '.' }
use Flip::Jobs;
use Flip::Lines;
use Flip::Lock;

$SIG{$_} = 'IGNORE' for qw(TERM INT HUP PIPE);
$Flip::Lines::PROGRAM = 'jobs';
@ARGV == 1 or die "usage: jobs.pl LOCK_FILE\n";
Flip::Lines::not_waiting(\*STDERR) if -p STDERR;
my $lines = Flip::Lines->new(\*STDIN, \*STDOUT);
my $lock = Flip::Lock::take($ARGV[0], $lines);
Flip::Jobs->new($lines, join '-', (stat $lock)[0, 1])->run;
