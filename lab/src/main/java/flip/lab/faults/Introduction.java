package flip.lab.faults;

/** Text above the sections of the page: what the numbers mean, and what they do not cover. */
final class Introduction {
    static final String TEXT = """
            # The fault matrix

            `bin/faults` does each of these faults to real clusters, and measures what happens. The command writes this page, one
            section for each fault. `bin/faults --cell NAME` measures the fault of that name again.

            **The clusters**

            - Real agents hold real addresses in network namespaces of one machine, which a bridge joins.
            - flip runs under `freeze` and under `stop`, each with scripts (`ip_up`, `ip_down`) and with a driver (`ip_driver` with
              `"kernel_lease": true`). A table has those that the fault concerns.
            - keepalived is Debian's, with VRRP 3 on two servers and priorities 150 and 100. It runs beside flip, and has no limits
              to keep.
            - Timings are `gossip_interval`/`ping_timeout`/`guard` in milliseconds: G, L and g. `mature` is 0. With the usual 5 s, a
              server that starts gets its data 5 s later.
            - The *owner* is the server that has 192.168.0.1. Unless a section says otherwise, the fault happens to the owner.
            - A fault begins at a random moment. The programs take turns of five runs.
            - A fault that ends "when others have taken over" lasts a little longer: L + g, or four `advert_int` of keepalived. So
              there is time to see an address on two servers. That time, and how long an owner is away, are longer by as much.

            **What is measured**

            Each run counts with its worst address. The tables have the median and the worst of all runs, or one number if they are
            equal.

            | Column | Meaning |
            | --- | --- |
            | no answer | How long a client had no answer, from the beginning of the fault until all was calm again. It asks each address every 5 ms, and less often in large clusters. Silences below 30 ms do not count, unless the section has another limit |
            | released after | Time from the fault until all addresses of the owner were gone from it, as its kernel says. Empty if they never were |
            | replaced after | Time from the fault until other servers had answered for all these addresses. Empty if none did. The way back is part of *no answer* only |
            | on two, plumbed | How long an address was on the interfaces of two servers, as the kernel says |
            | on two, answering | How long two servers answered for one address. Each server is asked directly, every 5 ms, past cuts, losses and ARP. So a server that is cut off counts, and one that a kernel lease silences does not. A server without its cable cannot be asked. Less than 10 ms may stay unseen |
            | at rest after | Time from the end of the fault until the last address moved. Then all servers are up, and each address is where it was before |
            | client right after | Time from the end of the fault until the client reached the one right server, and went on to do so without a silence of 250 ms |
            | moves | How often an address went to another server. The way back is a move, too |

            **What is required**

            A worse number is a violation. It stands below its table, and `bin/faults` exits with 1. For each fault:

            - No address is on two servers, plumbed or answering. The exceptions are below.
            - All is as before within 2 G + 3 (L + g) + 1 s after the fault. A process that starts has 4 s more, a lost disk 4 (L +
              g) more, and a failing script 12 s more.

            | An address may be on two servers | For how long |
            | --- | --- |
            | under `freeze`, while the owner is cut off, or packets get lost | until the cut heals; 50 ms if the owner can hear its successor (*filtered*, *only hearing*) |
            | when nobody is left to run a script | until the agent runs again |
            | when scripts fail while the owner is cut off | until `down` succeeds |
            | when a kernel lease silences the address | until the agent runs again: plumbed, but not answering |

            For some faults, more is required:

            | Fault | Limit |
            | --- | --- |
            | the owner crashes, two of five servers crash, or agent and driver are killed | replaced within L + g + 150 ms; with scripts, 500 ms instead of 150 |
            | the agent is killed and has a driver | released within 20 ms; replaced within 60 ms in the median, and 150 ms at most |
            | the agent gets a SIGTERM and has a driver | replaced within 150 ms |
            | a cut heals | the client is right within 1 s |
            | one link is cut, the owner is cut off from half of the others, or a disk is full or slow | nothing moves |
            | nobody reaches anybody, under `freeze` | nothing moves |
            | packets get lost, for ten minutes in all | at 20 % nothing moves; at 30 % at most one address does. At 100/150/50, flip has less than a tenth of the moves of keepalived with `advert_int 0.1` |

            **Why some numbers are not 0**

            - *no answer* where nothing moves: a driver was started again, or a lease ended for a moment under `stop`. Then the
              owner releases its addresses and acquires them again. *released after* shows the same, if *replaced after* is empty.
            - *no answer* of one or two seconds with lost packets: the client lost an ARP question, and its kernel repeats that
              after a second. With five servers, up to 250 ms come from too few cores for all of them.
            - *at rest after* and *moves*: the way back. A flapping link may cause one each time. Where servers boot, the time
              includes the start of Java.

            **What is not covered**

            - A switch that lies: it takes frames for a cut cable, or sends to the wrong port after an announcement.
            - A kernel that hangs or panics while its link stays up, and memory that flips bits.
            - A paused virtual machine. Here all processes of a server pause, and its kernel goes on answering. The simulator has
              such machines and their clocks.
            - Other hosts that take an address, and clients that ignore announcements.
            - IPv6, VLANs, bonds, routers between the servers, and networks with real latency.
            - More than five servers or 20 addresses.
            - Proof. A number that is 0 in some runs may not always be 0. The simulator and the [model](../../docs/internals/model/Agreement.tla) look
              for the rare cases, under the same rules ([design.md](../../docs/internals/design.md)).

            The time of day comes from libfaketime, for the owner's agent only, because a time namespace has no wall clock.
            """;

    private Introduction() {}
}
