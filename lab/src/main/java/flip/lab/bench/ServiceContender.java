package flip.lab.bench;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.SystemdContainer;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** The ways to keep an address on one host of a {@link ServiceCluster}, with {@code app.service} or before HAProxy. */
enum ServiceContender {
    PACEMAKER("Pacemaker without fencing", 5405, Duration.ofSeconds(1)),
    KEEPALIVED("keepalived with a notify script", 0, Duration.ofSeconds(1)),
    FLIP_PAIR("flip, a pair with a witness", ClusterFile.PORT, Duration.ofMillis(250)),
    FLIP("flip, three servers", ClusterFile.PORT, Duration.ofMillis(250)),
    KEEPALIVED_HAPROXY("keepalived with a track script", 0, Duration.ofSeconds(1)),
    FLIP_HAPROXY("flip, the README's pair", ClusterFile.PORT, Duration.ofMillis(250));

    private static final String HEALTH_URL = "http://127.0.0.1:8404/health";

    private static final String HAPROXY_FILE = """
            defaults
                mode http
                timeout client 5s
            frontend web
                bind :80
                http-request return status 200 content-type text/plain lf-string %[hostname]
            frontend health
                bind 127.0.0.1:8404
                monitor-uri /health""";

    /** The README's command without its email, because the hosts have no mail server. */
    private static final String FLIP_INIT =
            "flip init web1=%1$s1 web2=%1$s2 --witness ssh --address %2$s --interface eth0 --check %3$s"
                    .formatted(Hosts.NET, Contender.ADDRESS, HEALTH_URL);

    private static final String FLIP_FILE = """
            {
              "key": "%1$s",
              %2$s
              "servers": {
                %3$s
                "web1": {"ip": "%4$s1", "port": %5$d, "systems": ["ip"]},
                "web2": {"ip": "%4$s2", "port": %5$d, "systems": ["ip"]}
              },
              "cluster": {"system": {"ip": {
                "data": ["%6$s"], "driver": "ip_driver", "config": {"interface": "eth0"}, "unit": "app.service"
              }}}
            }""";

    private static final String KEEPALIVED_FILE = """
            global_defs {
              vrrp_version 3
              script_user root
            }
            %s
            vrrp_instance app {
              interface eth0
              virtual_router_id 51
              priority %d
              virtual_ipaddress {
                %s/32
              }
              %s
            }""";

    private static final String NOTIFY_SCRIPTS = """
            notify_master "/usr/bin/systemctl start app.service"
            notify_backup "/usr/bin/systemctl stop app.service"
            """;

    /** It has the {@code interval} and {@code fall} that flip has by default. */
    private static final String HEALTH_SCRIPT = """
            vrrp_script health {
              script "/usr/bin/curl -fs %s"
              interval 1
              fall 3
            }""".formatted(HEALTH_URL);

    private static final String COROSYNC_FILE = """
            totem {
              version: 2
              cluster_name: bench
            }
            quorum {
              provider: corosync_votequorum
            }
            nodelist {
            %s}""";

    private static final String PACEMAKER_FILE = """
            <cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
              <crm_config><cluster_property_set id="options">
                <nvpair id="fencing" name="stonith-enabled" value="false"/>
                <!-- This only shortens the wait of a new cluster for its first election. -->
                <nvpair id="start" name="dc-deadtime" value="5s"/>
              </cluster_property_set></crm_config>
              <nodes/>
              <resources><group id="service">
                <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="address">
                  <nvpair id="address-ip" name="ip" value="%s"/>
                  <nvpair id="address-nic" name="nic" value="eth0"/>
                  <nvpair id="address-mask" name="cidr_netmask" value="32"/>
                </instance_attributes></primitive>
                <primitive id="app" class="systemd" type="app"/>
              </group></resources>
              <constraints/>
            </configuration><status/></cib>""";

    /** The hosts begin with an empty /var and without the units of the distribution. Pacemaker needs D-Bus. */
    private static final String START_PACEMAKER = """
            mkdir -p /dev/shm /var/lib/corosync /var/log/corosync; chmod 1777 /dev/shm; ln -s /run /var/run
            install -d -o hacluster -g haclient /var/log/pacemaker /var/lib/pacemaker
            cd /var/lib/pacemaker; mkdir cib cores pengine; mv /run/cib.xml cib; chown -R hacluster:haclient .
            cd /lib/systemd/system
            cp dbus.socket dbus.service corosync.service pacemaker.service network-online.target /etc/systemd/system
            systemctl daemon-reload; systemctl start dbus; systemctl start --no-block pacemaker""";

    private final String title;
    private final int heartbeatPort;

    private final Duration period;

    ServiceContender(String title, int heartbeatPort, Duration period) {
        this.title = title;
        this.heartbeatPort = heartbeatPort;
        this.period = period;
    }

    /** Name in the table. */
    String title() {
        return title;
    }

    /** Crashes the owner in the middle of one of so many equal parts of a heartbeat's period, counted from 1. */
    Duration silenceOfCrash(ServiceCluster cluster, int run, int runs) {
        return cluster.silenceOfCrash(heartbeatPort, phase(period, run, runs));
    }

    /** Kills the owner's HAProxy. The runs are spread in the same way over the second between two health checks. */
    static Duration silenceOfDeadProxy(ServiceCluster cluster, int run, int runs) {
        return cluster.silenceOfKill("haproxy", phase(Duration.ofSeconds(1), run, runs));
    }

    private static Duration phase(Duration period, int run, int runs) {
        return period.multipliedBy(2L * run - 1).dividedBy(2L * runs);
    }

    /** Configures and starts the contender. */
    void start(List<SystemdContainer> hosts) {
        switch (this) {
            case FLIP -> {
                String arbiter = "\"third\": {\"ip\": \"%s3\", \"port\": %d},".formatted(Hosts.NET, ClusterFile.PORT);
                startFlip(hosts, flipFile("", arbiter));
            }
            case FLIP_PAIR -> {
                prepareWitness(hosts);
                String witness = "\"witness\": {\"program\": \"witness_ssh\"}, \"ping_timeout\": 1500,";
                startFlip(hosts.subList(0, 2), flipFile(witness, ""));
            }
            case FLIP_HAPROXY -> {
                startHaproxy(hosts);
                hosts.getFirst().run(FLIP_INIT);
                prepareWitness(hosts);
                startFlip(hosts.subList(0, 2), hosts.getFirst().run("cat /etc/flip/flip.json"));
            }
            case KEEPALIVED -> startKeepalived(hosts, "", NOTIFY_SCRIPTS);
            case KEEPALIVED_HAPROXY -> {
                startHaproxy(hosts);
                startKeepalived(hosts, HEALTH_SCRIPT, "track_script {\nhealth\n}");
            }
            case PACEMAKER -> startPacemaker(hosts);
        }
    }

    private static String flipFile(String settings, String arbiter) {
        return FLIP_FILE.formatted(
                UUID.randomUUID(), settings, arbiter, Hosts.NET, ClusterFile.PORT, Contender.ADDRESS);
    }

    private static void startFlip(List<SystemdContainer> hosts, String file) {
        for (SystemdContainer host : hosts) {
            host.write("/etc/flip/flip.json", file);
            host.write("/etc/default/flip", "JAVA_HOME=" + System.getProperty("java.home"));
            host.run("systemctl start --no-block flip");
        }
    }

    /** Sets up an ssh account on the third host as the witness, with the command that a user would run. */
    private static void prepareWitness(List<SystemdContainer> hosts) {
        SystemdContainer first = hosts.getFirst();
        String publicKey = first.run("""
                mkdir -p /root/.ssh; mount -t tmpfs -o mode=700 own /root/.ssh; cd /root/.ssh
                echo StrictHostKeyChecking accept-new >config
                ssh-keygen -q -t ed25519 -N '' -f id_ed25519; cat id_ed25519.pub""");
        hosts.getLast().run("""
                useradd -m -p '*' ann; su ann -c 'mkdir ~/.ssh; echo "%s" >~/.ssh/authorized_keys'
                mkdir /run/sshd; /usr/sbin/sshd""".formatted(publicKey));
        first.run("flip witness ann@" + Hosts.NET + 3);
        Command.run("cp", "-aT", first.outside("/etc/flip"), hosts.get(1).outside("/etc/flip"));
    }

    private static void startHaproxy(List<SystemdContainer> hosts) {
        for (SystemdContainer host : hosts.subList(0, 2)) {
            host.write("/run/haproxy.cfg", HAPROXY_FILE);
            host.run("systemd-run --unit haproxy haproxy -f /run/haproxy.cfg");
        }
    }

    private static void startKeepalived(List<SystemdContainer> hosts, String scripts, String settings) {
        for (SystemdContainer host : hosts.subList(0, 2)) {
            int priority = host.equals(hosts.getFirst()) ? 150 : 100;
            host.write(
                    "/run/keepalived.conf", KEEPALIVED_FILE.formatted(scripts, priority, Contender.ADDRESS, settings));
            host.run("systemd-run keepalived --dont-fork --no-syslog --vrrp --use-file /run/keepalived.conf");
        }
    }

    private static void startPacemaker(List<SystemdContainer> hosts) {
        StringBuilder nodes = new StringBuilder();
        for (int id = 1; id <= hosts.size(); id++) {
            String name = hosts.get(id - 1).run("hostname");
            nodes.append("node {\nname: %s\nnodeid: %d\nring0_addr: %s\n}\n".formatted(name, id, Hosts.NET + id));
        }
        for (SystemdContainer host : hosts) {
            host.write("/etc/corosync/corosync.conf", COROSYNC_FILE.formatted(nodes));
            host.write("/run/cib.xml", PACEMAKER_FILE.formatted(Contender.ADDRESS));
            host.run(START_PACEMAKER);
        }
    }
}
