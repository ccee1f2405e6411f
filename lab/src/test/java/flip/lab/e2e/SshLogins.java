package flip.lab.e2e;

import java.util.List;

/** The ssh accounts that the guides take for granted. */
final class SshLogins {
    private static final String START_SSHD = "mkdir /run/sshd; /usr/sbin/sshd";

    private SshLogins() {}

    /** Lets root log in on each server, and as ann on the NAS, with one key. Nobody is asked about a host's key. */
    static void allow(List<SystemdHost> servers, SystemdHost nas) {
        String key = nas.run("ssh-keygen -q -t ed25519 -N '' -f /run/login; cat /run/login");
        String publicKey = nas.run("cat /run/login.pub");
        for (SystemdHost host : servers) {
            host.run("mkdir -p /root/.ssh; mount -t tmpfs -o mode=700 own /root/.ssh");
            host.write("/root/.ssh/id_ed25519", key);
            host.write("/root/.ssh/authorized_keys", publicKey);
            host.write("/root/.ssh/config", "StrictHostKeyChecking accept-new");
            host.run(START_SSHD);
        }
        // Her file does not end with a line feed, so a careless append would spoil the new key.
        nas.run("useradd -m -p '*' ann; su ann -c 'mkdir ~/.ssh; printf %%s \"%s\" >~/.ssh/authorized_keys'"
                .formatted(publicKey));
        nas.run(START_SSHD);
    }
}
