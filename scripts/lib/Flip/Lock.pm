# The lock of a driver (docs/reference/driver.md).
package Flip::Lock;
use strict;
use warnings;
use Errno qw(EROFS EWOULDBLOCK);
use Fcntl qw(:flock O_RDONLY O_RDWR O_CREAT O_NOFOLLOW);
use Flip::Clock;
use Flip::Lines;

use constant {
    PAUSE => 0.005,   # Seconds between two tries for the lock.
    SAID_FOR => 2000, # Milliseconds between two `waiting` lines. After 5 s of silence the agent ends the driver.
};

# Waits for the lock. This process holds it to its end. So the next one knows that this one is gone.
sub take {
    my ($path, $lines) = @_;
    my ($file, $writable) = opened($path);
    my $silent_until = 0;
    until (flock $file, LOCK_EX | LOCK_NB) {
        $!{EWOULDBLOCK} or Flip::Lines::failed("cannot lock $path: $!");
        # By the clock, because a pause takes longer on a busy host.
        if (Flip::Clock::now() >= $silent_until) {
            $silent_until = Flip::Clock::now() + SAID_FOR;
            seek $file, 0, 0;
            my ($former) = (readline($file) // '') =~ /^([1-9]\d{0,9})$/;
            $lines->say('waiting', defined $former && has($former, $file) ? $former : 0);
        }
        $lines->write_on;
        $lines->fill;
        exit 1 if $lines->{closed};
        select undef, undef, undef, PAUSE;
    }
    if ($writable && (stat $file)[3] == 1) { # A file with a second name may be any file.
        truncate $file, 0;
        sysseek $file, 0, 0;
        syswrite $file, "$$\n";
    }
    return $file;
}

# Returns the opened lock file, and whether it can be written. On a read-only disk it can be locked all the same.
sub opened {
    my ($path) = @_;
    my $file;
    return ($file, 1) if sysopen $file, $path, O_RDWR | O_CREAT | O_NOFOLLOW, 0600;
    $!{EROFS} && sysopen $file, $path, O_RDONLY | O_NOFOLLOW or Flip::Lines::failed("cannot open the lock $path: $!");
    return ($file, 0);
}

# Whether that process has the file open. Otherwise the process id in the file is old, and may belong to another program.
sub has {
    my ($process, $file) = @_;
    my ($device, $inode) = stat $file;
    for my $each (glob "/proc/$process/fd/*") {
        my ($its_device, $its_inode) = stat $each;
        return 1 if defined $its_inode && $its_device == $device && $its_inode == $inode;
    }
    return 0;
}

1;
