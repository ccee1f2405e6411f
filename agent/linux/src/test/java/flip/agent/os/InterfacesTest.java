package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterfacesTest {
    /** A container may lack the files that tell. */
    @Test
    void anInterfaceOfWhichNobodyKnowsHasACarrier() {
        assertThat(Interfaces.hasCarrier("nosuch0")).isTrue();
    }

    @Test
    void aWholeMainOrAlternativeNameFindsItsInterface() {
        String links = """
                1: lo: <LOOPBACK> mtu 65536\\    link/loopback 00:00:00:00:00:00
                2: eth0@if7: <UP> mtu 1500\\    link/ether 9a:d5:60:d9:9c:c1\\    altname front0\\    altname f1
                """;

        assertThat(List.of("eth0", "front0", "f1"))
                .allSatisfy(
                        name -> assertThat(Interfaces.primaryName(name, links)).contains("eth0"));
        assertThat(List.of("front", "if7", "mtu", "2"))
                .allSatisfy(
                        name -> assertThat(Interfaces.primaryName(name, links)).isEmpty());
    }

    @Test
    void aPathIsNoInterface(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("arp_ignore"), "0");

        assertThat(List.of(folder.toString(), "../conf/lo", "lo/", "..", ".", "", "all", "default", "a\0"))
                .allSatisfy(name -> assertThat(Interfaces.primaryName(name)).isEmpty())
                .noneMatch(Interfaces::answersForOthers);
    }
}
