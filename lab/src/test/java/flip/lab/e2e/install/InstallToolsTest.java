package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What bin/install-tools leaves on a contributor's machine, with the real apt and systemd. */
@NeedsNamespaces
class InstallToolsTest {
    /** Makes apt's only source, with packages that enable and start their service as those of Debian do. */
    private static final String MAKE_PACKAGES = """
            mkdir /tmp/packages; cd /tmp/packages
            build() {
                mkdir -p $1/DEBIAN $1/usr/lib/systemd/system
                printf '%s\\n' "Package: $1" 'Version: 1' 'Architecture: all' "Depends: $2" \\
                    'Maintainer: nobody' 'Description: a service' >$1/DEBIAN/control
                printf '%s\\n' '[Service]' 'ExecStart=/bin/sleep infinity' '[Install]' 'WantedBy=multi-user.target' \\
                    >$1/usr/lib/systemd/system/$1.service
                printf '%s\\n' '#!/bin/sh -e' "deb-systemd-helper enable $1.service" 'systemctl daemon-reload' \\
                    "deb-systemd-invoke start $1.service" >$1/DEBIAN/postinst
                chmod +x $1/DEBIAN/postinst
                dpkg-deb --build $1
                cat $1/DEBIAN/control >>Packages
                printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' \\
                    $1.deb $(stat -c %s $1.deb) "$(sha256sum $1.deb)" >>Packages
            }
            build own-service dpkg
            build dependency dpkg
            build tool dependency
            rm -rf /etc/apt/sources.list.d
            echo 'deb [trusted=yes] file:/tmp/packages ./' >/etc/apt/sources.list
            apt-get update
            """;

    @RegisterExtension
    private final SystemdHost host = SystemdHost.withoutFlip();

    @BeforeEach
    void makePackages() {
        host.install(Repository.root().resolve("bin/install-tools"), "install-tools");
        host.run(MAKE_PACKAGES);
    }

    @Test
    void newServicesStayOffAndThoseOfTheContributorStayOn() {
        host.run("apt-get install -y own-service");

        host.run("install-tools tool");

        assertThat(state("tool")).isEqualTo("inactive disabled");
        assertThat(state("dependency")).isEqualTo("inactive disabled");
        assertThat(state("own-service")).isEqualTo("active enabled");
    }

    private String state(String unit) {
        return host.run("echo $(systemctl is-active %1$s) $(systemctl is-enabled %1$s)".formatted(unit));
    }
}
