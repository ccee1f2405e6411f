package flip.lab.faults.twin;

import com.google.common.collect.ImmutableMap;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A usual pair of {@code keepalived.conf} files. Each checks HAProxy, and has {@code advert_int 1}. */
enum Layout {
    WEIGHTED("master and backup with a weighted check"),
    NOPREEMPT("nopreempt with notify scripts"),
    TWO_MASTERS("two instances with a master each");

    static final String LB1 = "lb1";
    static final String LB2 = "lb2";
    static final List<String> SERVERS = List.of(LB1, LB2);
    static final String FIRST_ADDRESS = "192.168.0.1";
    static final String SECOND_ADDRESS = "192.168.0.2";

    private final String description;

    Layout(String description) {
        this.description = description;
    }

    static String peerOf(String server) {
        return server.equals(LB1) ? LB2 : LB1;
    }

    /** Returns the owner of each address at the start of a step. */
    Map<String, String> masters() {
        return this == TWO_MASTERS
                ? ImmutableMap.of(FIRST_ADDRESS, LB1, SECOND_ADDRESS, LB2)
                : ImmutableMap.of(FIRST_ADDRESS, LB1);
    }

    List<String> addresses() {
        return List.copyOf(masters().keySet());
    }

    /** Returns the text of a server's file. */
    String file(String server, Path notifyScript) {
        StringBuilder text = new StringBuilder("""
                global_defs {
                    script_user root
                }
                vrrp_script haproxy {
                    script "/usr/bin/curl -sf -o /dev/null http://127.0.0.1/"
                    interval 2
                    %s
                }
                """.formatted(this == WEIGHTED ? "weight 2" : "fall 2"));
        masters().forEach((address, master) -> text.append(instance(address, master.equals(server), notifyScript)));
        return text.toString();
    }

    private String instance(String address, boolean isMaster, Path notifyScript) {
        return """
                vrrp_instance web%1$d {
                    state %2$s
                    interface eth0
                    virtual_router_id %1$d
                    priority %3$d
                    advert_int 1
                    virtual_ipaddress {
                        %4$s/24
                    }
                    track_script {
                        haproxy
                    }
                    %5$s
                    %6$s
                }
                """.formatted(
                        addresses().indexOf(address) + 1,
                        isMaster && this != NOPREEMPT ? "MASTER" : "BACKUP",
                        isMaster ? (this == WEIGHTED ? 101 : 200) : 100,
                        address,
                        this == NOPREEMPT ? "nopreempt" : "",
                        this == WEIGHTED ? "" : "notify \"" + notifyScript + "\"");
    }

    @Override
    public String toString() {
        return description;
    }
}
