package flip.agent.cli.doctor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.cli.doctor.Finding.Level;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This host is a. The name server at 127.0.0.1 is outside the pair, and knows only nas.example. */
class StoreNameCheckTest {
    private static final String FILE = """
        {"key": "correct horse battery", "witness": {"program": "%s"},
         "servers": {"a": {"ip": "10.0.0.1", "port": 1, "systems": ["ip"]}, "b": {"ip": "10.0.0.2", "port": 1, "systems": ["ip"]}},
         "cluster": {"system": {"ip": {"driver": "ip_driver", "data": ["10.0.0.50/24"], "config": {"interface": "eth0"}}}}}
        """;

    private static final String KNOWN_NAME = "\3nas\7example\0";

    /** A pointer to the name in the query, type A, class IN, a time to live, and four bytes (RFC 1035, 4.1.3). */
    private static final byte[] RECORD =
            HexFormat.of().parseHex("c00c" + "0001" + "0001" + "0000003c" + "0004c000020a");

    private final Path root;
    private final DatagramSocket nameServer =
            new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final Thread answering = new Thread(this::answer);
    private String program = "witness_ssh";

    StoreNameCheckTest(@TempDir Path root) throws IOException {
        this.root = root;
        write("etc/flip/witness_ssh.conf", "HostName nas.example\nUser flip-witness");
        answering.start();
    }

    @AfterEach
    void close() throws InterruptedException {
        nameServer.close();
        answering.join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.2", "10.0.0.50"})
    void aNameThatOnlyTheOtherServerOrAMovingAddressResolvesFails(String only) throws IOException {
        assertThat(check("nameserver " + only + "\n# nameserver 127.0.0.1"))
                .singleElement()
                .asString()
                .contains("FAIL", "nas.example cannot be resolved without the name server " + only);
    }

    @Test
    void aSecondNameServerCountsOnlyIfItKnowsTheName() throws IOException {
        String both = "nameserver 10.0.0.2\nnameserver 127.0.0.1\n";
        assertThat(check(both)).extracting(Finding::level).containsExactly(Level.OK);

        write("etc/flip/witness_ssh.conf", "HostName nas");
        assertThat(check(both)).extracting(Finding::level).containsExactly(Level.FAIL);
        assertThat(check(both + "search example")).extracting(Finding::level).containsExactly(Level.OK);
    }

    @Test
    void theNameOfABucketIsFoundAndSoAreTheServersOfSystemdResolved() throws IOException {
        program = "witness_s3";
        write("etc/flip/witness_s3.conf", "region=x\r\n#url=http://old\r\nurl = 'https://pail.example:8333/flip'");
        write("run/systemd/resolve/resolv.conf", "nameserver 10.0.0.50");

        assertThat(check("nameserver 127.0.0.53").toString())
                .contains("pail.example cannot be resolved without the name server 10.0.0.50");
    }

    @Test
    void aNameThatNeedsNothingOfTheOtherServerIsNoFinding() throws IOException {
        assertThat(check("nameserver 10.0.0.1")).isEmpty();

        write("etc/hosts", "192.0.2.10 nas nas.example");
        assertThat(check("nameserver 10.0.0.2")).isEmpty();

        write("etc/flip/witness_ssh.conf", "HostName 192.0.2.11");
        assertThat(check("nameserver 10.0.0.2")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "198.51.100.9/32 via 10.0.0.254, 1",
        "'203.0.113.0/24, 198.51.100.0/24 via 10.0.0.254', 1",
        "198.51.100.0/24 via 10.0.0.254 table 100, 0",
        "203.0.113.0/24 via 10.0.0.254, 0"
    })
    void aRouteOfAnAddressThatCoversTheWitnessGetsAWarning(String routes, int warnings) throws IOException {
        write("etc/flip/witness_ssh.conf", "HostName 198.51.100.9");
        String text = FILE.formatted(program).replace("\"eth0\"", "\"eth0\", \"routes\": \"" + routes + "\"");
        Settings settings = settings(text);
        String host = new StoreNameCheck(root, 0).storeHost(settings).orElseThrow();

        assertThat(StoreRouteCheck.findings(
                        settings.clusterSpec().systems().values().asList(), host))
                .hasSize(warnings)
                .allMatch(it -> it.level() == Level.WARN && it.found().contains("covers the witness 198.51.100.9"));
    }

    private static Settings settings(String text) {
        ReadResult read =
                ConfigurationFile.read(text, Path.of("/etc/flip/flip.json"), new LocalIdSource.Named("a"), false);
        return ((ReadResult.Accepted) read).settings();
    }

    private List<Finding> check(String resolvConf) throws IOException {
        write("etc/resolv.conf", resolvConf);
        return new StoreNameCheck(root, nameServer.getLocalPort()).findings(settings(FILE.formatted(program)));
    }

    private void write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.resolveSibling(""));
        Files.writeString(path, text + "\n");
    }

    /** Sends each query back as an answer, until the socket is closed. */
    private void answer() {
        try {
            while (!nameServer.isClosed()) {
                byte[] bytes = new byte[512];
                DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
                nameServer.receive(packet);
                boolean isKnown = new String(bytes, ISO_8859_1).startsWith(KNOWN_NAME, 12);
                bytes[2] |= (byte) 0x80; // It is a response.
                bytes[3] = (byte) (isKnown ? 0 : 3); // The error code.
                bytes[7] = (byte) (isKnown ? 1 : 0); // The number of answers.
                if (isKnown) {
                    System.arraycopy(RECORD, 0, bytes, packet.getLength(), RECORD.length);
                    packet.setLength(packet.getLength() + RECORD.length);
                }
                nameServer.send(packet);
            }
        } catch (IOException e) {
            assertThat(nameServer.isClosed()).as("%s", e).isTrue();
        }
    }
}
