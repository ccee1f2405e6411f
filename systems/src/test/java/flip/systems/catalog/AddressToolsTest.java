package flip.systems.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which configured names stand for flip's own programs. */
class AddressToolsTest {
    @ParameterizedTest
    @ValueSource(strings = {"ip_driver", "ip_driver.sh", "/opt/flip/ip_driver", "/usr/share/flip/scripts/ip_driver.sh"})
    void eachSpellingOfTheDriverIsRecognized(String name) {
        assertThat(AddressTools.isDriver(name)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"vip_driver", "vip_down", "ip_driver.py", "ip_driver2", "/opt/ip_driver/run", ""})
    void aSimilarNameIsAProgramOfTheUser(String name) {
        assertThat(AddressTools.contains(name)).isFalse();
    }
}
