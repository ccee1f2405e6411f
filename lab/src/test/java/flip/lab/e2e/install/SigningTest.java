package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.Guide;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Packages;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Signs the packages with a throwaway key on a throwaway host, and checks them there as docs/start/install.md says. */
@Tag("long")
@NeedsNamespaces
class SigningTest {
    private static final String FOLDER = "/run/example";
    private static final String URL = "http://127.0.0.1:8080/apt";
    private static final String SIGN = "GNUPGHOME=/run/gnupg /run/source/bin/package --output " + FOLDER + " --sign ";
    private static final String KEY = "test@flip.invalid";

    @RegisterExtension
    private final SystemdHost host = SystemdHost.withoutFlip();

    @BeforeEach
    void copyThePackagesAndMakeAKey() {
        run("mkdir -p /run/source/bin");
        copy(Repository.root().resolve("bin/package"), "/run/source/bin");
        copy(Repository.root().resolve("pom.xml"), "/run/source");
        copy(Packages.deb(), FOLDER);
        copy(Packages.rpm(Packages.VERSION), FOLDER);
        run("""
                sha256sum flip* >SHA256SUMS
                mkdir -m 700 /run/gnupg
                gpg --homedir /run/gnupg --batch --passphrase '' --quick-generate-key %s rsa2048 sign
                """.formatted(KEY));
    }

    @Test
    void aptInstallsFromTheRepositoryAndRefusesAChangedPackageOrIndex() throws IOException {
        run(SIGN + KEY);
        run("""
                rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf /etc/apt/apt.conf.d/*
                ip link set lo up
                systemd-run /usr/bin/python3 -m http.server --bind 127.0.0.1 --directory "$PWD" 8080
                """);
        host.awaitSuccess("curl -fsS " + URL + "/InRelease");

        guide().follow("Install from your apt repository");

        assertThat(run("flip --version")).startsWith("flip " + Packages.VERSION);

        run("apt-get purge -y flip; apt-get clean");
        changeBytes("apt/flip_*.deb");

        assertThat(run("! apt-get install -y flip")).contains("Hash Sum mismatch");

        // Whoever changes the package can also change the index, but cannot sign that.
        run("""
                cd apt
                old=$(sha256sum Packages | cut -d' ' -f1)
                apt-ftparchive packages . >Packages
                sed -i "s/$old/$(sha256sum Packages | cut -d' ' -f1)/" InRelease
                rm -r /var/lib/apt/lists/*
                """);

        assertThat(run("! apt-get update")).contains("BADSIG");
        run("! apt-get install -y flip && test ! -e /usr/bin/flip");
    }

    @Test
    void theRpmAndTheChecksumsAreSignedAndAChangeOfEitherIsFound() throws IOException {
        run(SIGN + KEY);
        assertThat(run("! rpm --checksig flip-*.rpm")).as("without the key").contains("SIGNATURES NOT OK");

        guide().follow("Sign the packages");

        assertThat(run("rpm --checksig flip-*.rpm")).endsWith("digests signatures OK");

        changeBytes("flip-*.rpm");
        run("sha256sum flip[-_]* >SHA256SUMS");

        assertThat(run("! rpm --checksig flip-*.rpm")).contains("NOT OK");
        assertThat(run("! gpgv --keyring ./flip.gpg SHA256SUMS.asc SHA256SUMS")).contains("BAD signature");
    }

    @Test
    void nothingIsSignedWithAnUnknownKeyOrAfterAPackageHasChanged() {
        assertThat(run("! " + SIGN + "other@flip.invalid")).contains("gpg has no secret key \"other@flip.invalid\"");

        run("touch flip_0_all.deb");
        assertThat(run("! " + SIGN + KEY)).contains("have changed");

        run("rm flip_0_all.deb");
        changeBytes("flip_*.deb");
        assertThat(run("! " + SIGN + KEY)).contains("have changed");
        assertThat(run("ls")).doesNotContain(".asc", "apt");
    }

    /** Keeps the size of the file. */
    private void changeBytes(String pattern) {
        run("printf changed | dd of=\"$(echo %s)\" bs=1 seek=1000000 conv=notrunc".formatted(pattern));
    }

    private void copy(Path file, String folder) {
        Command.run("cp", file.toString(), "/proc/" + host.pid() + "/root" + folder);
    }

    private String run(String commands) {
        return host.run("mkdir -p " + FOLDER + "; cd " + FOLDER + "\n" + commands);
    }

    private Guide guide() throws IOException {
        return new Guide(Files.readString(Repository.root().resolve("docs/start/install.md")), Map.of("web1", host))
                .replace("https://packages.example.com/apt", URL);
    }
}
