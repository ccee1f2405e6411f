package flip.lab.e2e;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Network segment of all hosts: a bridge in a namespace of its own. Each direction between two hosts can be cut. A cut
 * stops ARP, too, like a broken cable or switch.
 */
public final class Segment {
    private static final String RULES = """
      table bridge lab {
        set cuts { type ifname . ifname; }
        set spared { type ifname; }
        chain forward {
          type filter hook forward priority 0; policy accept;
          iifname . oifname @cuts drop
        }
        chain filters {
          type filter hook forward priority 2; policy accept;
        }
        chain loss {
          type filter hook forward priority 1; policy accept;
        }
      }
      """;

    /** Cut of one direction between two hosts. */
    private record Cut(String from, String to) {}

    private final Netns namespace;
    private final Set<Cut> cuts = new LinkedHashSet<>();
    private int attached;

    private Segment(Netns namespace) {
        this.namespace = namespace;
    }

    static Segment create(Netns namespace) {
        // Multicast is flooded: VRRP has to reach hosts that did not ask for it.
        namespace.ip(
                "link",
                "add",
                "name",
                "br0",
                "type",
                "bridge",
                "stp_state",
                "0",
                "forward_delay",
                "0",
                "mcast_snooping",
                "0");
        namespace.ip("link", "set", "dev", "br0", "up");
        namespace.run("sh", "-c", "echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6");
        Command.feed(RULES, nft(namespace, "-f", "-"));
        return new Segment(namespace);
    }

    public Netns namespace() {
        return namespace;
    }

    /** Joins a namespace to the wire; its end is called eth0. Returns the number the watch knows. */
    int attach(Netns host, String hostName) {
        int number = ++attached;
        namespace.ip("netns", "set", host.name(), Integer.toString(number));
        namespace.ip(
                "link",
                "add",
                "name",
                port(hostName),
                "type",
                "veth",
                "peer",
                "name",
                Host.INTERFACE,
                "netns",
                host.name());
        namespace.ip("link", "set", "dev", port(hostName), "master", "br0", "up");
        return number;
    }

    /** Makes the bridge answer ARP for an address from its cache, in the name of a host, as a switch with EVPN does. */
    public void cacheArp(String address, Host host, String hardware) {
        namespace.ip("link", "set", "dev", port(host.name()), "type", "bridge_slave", "neigh_suppress", "on");
        namespace.run("bridge", "fdb", "replace", hardware, "dev", port(host.name()), "master", "static");
        namespace.ip("neighbour", "replace", address, "lladdr", hardware, "dev", "br0", "nud", "noarp");
    }

    /** The name of the bridge's end of the cable of a host. */
    static String port(String hostName) {
        return "p-" + hostName;
    }

    /** Joins the hosts by a second network, on eth1. Returns their addresses there. */
    public List<String> secondNetwork(List<Host> hosts) {
        namespace.ip("link", "add", "name", "br1", "up", "type", "bridge");
        List<String> addresses = new ArrayList<>();
        for (Host host : hosts) {
            String address = "10.91.0." + host.number();
            namespace.ip(("link add q-"
                            + host
                            + " up master br1 type veth peer eth1 netns "
                            + host.namespace().name())
                    .split(" ", -1));
            host.namespace().ip("link", "set", "dev", "eth1", "up");
            host.namespace().ip("address", "add", address + "/24", "dev", "eth1");
            addresses.add(address);
        }
        return addresses;
    }

    /** Nothing that one of {@code from} sends reaches one of {@code to}; the way back stays. */
    public synchronized void cutOneWay(Collection<Host> from, Collection<Host> to) {
        for (Host sender : from) {
            for (Host receiver : to) {
                if (sender != receiver) {
                    cuts.add(new Cut(port(sender.name()), port(receiver.name())));
                }
            }
        }
        applyCuts();
    }

    /** Nothing passes between the two groups. */
    public synchronized void cut(Collection<Host> one, Collection<Host> other) {
        for (Host sender : one) {
            for (Host receiver : other) {
                if (sender != receiver) {
                    cuts.add(new Cut(port(sender.name()), port(receiver.name())));
                    cuts.add(new Cut(port(receiver.name()), port(sender.name())));
                }
            }
        }
        applyCuts();
    }

    /** No two of these can talk to each other. */
    public void partition(Collection<Host> hosts) {
        cut(hosts, hosts);
    }

    /** The others hear this host, but it hears none of them. */
    public void onlyHeard(Host host, Collection<Host> others) {
        cutOneWay(others, List.of(host));
    }

    /** This host hears the others, but none of them hears it. */
    public void onlyHearing(Host host, Collection<Host> others) {
        cutOneWay(List.of(host), others);
    }

    /** Everybody hears everybody again. Cables that were pulled stay pulled. */
    public synchronized void heal() {
        healCuts();
        Command.feed("flush chain bridge lab filters\n", nft(namespace, "-f", "-"));
    }

    /** Ends all cuts, and keeps the filters. */
    public synchronized void healCuts() {
        cuts.clear();
        applyCuts();
    }

    /** Loses each packet with that probability, in percent; 0 ends that. */
    public synchronized void lose(int percent) {
        String script = "flush chain bridge lab loss\n";
        if (percent > 0) {
            String chance = percent < 100 ? "numgen random mod 100 < " + percent : "";
            script += "add rule bridge lab loss iifname != @spared oifname != @spared " + chance + " drop\n";
        }
        Command.feed(script, nft(namespace, "-f", "-"));
    }

    /** Exempts a host from random loss. */
    public void spare(Host host) {
        String script = "add element bridge lab spared { \"" + port(host.name()) + "\" }\n";
        Command.feed(script, nft(namespace, "-f", "-"));
    }

    /**
     * Drops UDP of that port between the two groups, like a wrong rule of a packet filter. Everything else passes, ARP
     * included.
     */
    public synchronized void filterUdp(Collection<Host> one, Collection<Host> other, int port) {
        filter(one, other, "udp dport " + port);
    }

    /** Drops all IPv4 packets between the two groups. ARP passes. */
    public synchronized void filterIp(Collection<Host> one, Collection<Host> other) {
        filter(one, other, "ether type ip");
    }

    private void filter(Collection<Host> one, Collection<Host> other, String match) {
        String from = "{ " + ports(one) + " }";
        String to = "{ " + ports(other) + " }";
        String rule = "add rule bridge lab filters iifname %s oifname %s %s drop%n";
        Command.feed(rule.formatted(from, to, match) + rule.formatted(to, from, match), nft(namespace, "-f", "-"));
    }

    private static String ports(Collection<Host> hosts) {
        return hosts.stream().map(host -> "\"" + port(host.name()) + "\"").collect(Collectors.joining(", "));
    }

    /** Pulls the cable of a host, at once. */
    public void pullCable(Host host) {
        namespace.ip("link", "set", "dev", port(host.name()), "down");
    }

    /** Pulls the cables of several hosts at one moment. */
    public void pullCables(Collection<Host> hosts) {
        StringBuilder commands = new StringBuilder();
        for (Host host : hosts) {
            commands.append("link set dev ").append(port(host.name())).append(" down\n");
        }
        Command.feed(commands.toString(), "ip", "-n", namespace.name(), "-batch", "-");
    }

    public void plugCable(Host host) {
        namespace.ip("link", "set", "dev", port(host.name()), "up");
    }

    /** Puts all cuts in force in one transaction, so that they change at one moment. */
    private void applyCuts() {
        String script = "flush set bridge lab cuts\n";
        if (!cuts.isEmpty()) {
            script += cuts.stream()
                    .map(cut -> "\"" + cut.from() + "\" . \"" + cut.to() + "\"")
                    .collect(Collectors.joining(", ", "add element bridge lab cuts { ", " }\n"));
        }
        Command.feed(script, nft(namespace, "-f", "-"));
    }

    private static String[] nft(Netns namespace, String... arguments) {
        return Stream.concat(namespace.inside(List.of("nft")).stream(), Arrays.stream(arguments))
                .toArray(String[]::new);
    }
}
