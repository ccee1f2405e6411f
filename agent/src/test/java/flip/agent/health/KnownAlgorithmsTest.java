package flip.agent.health;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownAlgorithmsTest {
    /** First bytes of the object identifiers of RSA. One more byte names the algorithm. */
    private static final String RSA = "06092a864886f70d0101";

    /** First bytes of the digest in the parameters of RSA-PSS. One more byte names the digest. */
    private static final String PSS_DIGEST = "a00f300d06096086480165030402";

    @ParameterizedTest
    @ValueSource(strings = {"0b", "01"}) // Of the signature, and of the key.
    void anInventedAlgorithmIsRefusedBeforeJavaJudgesIt(String last)
            throws GeneralSecurityException {
        X509Certificate trusted =
                Arrays.stream(KnownAlgorithms.ofJava().getAcceptedIssuers())
                        .filter(it -> it.getSigAlgName().equals("SHA256withRSA"))
                        .findFirst()
                        .orElseThrow();
        check(trusted);

        assertRefused(changed(trusted, RSA + last, RSA + "7f"));
    }

    @Test
    void anInventedDigestOfRsaPssIsRefusedAndAKnownOneIsJudged()
            throws GeneralSecurityException, IOException {
        X509Certificate known;
        try (InputStream file = getClass().getResourceAsStream("/pss-certificate.pem")) {
            known = read(file);
        }

        // Nobody vouches for this certificate. Only Java's own judgement says so.
        assertThatThrownBy(() -> check(known)).hasMessageContaining("PKIX path building failed");
        assertRefused(changed(known, PSS_DIGEST + "01", PSS_DIGEST + "7f"));
    }

    private static void assertRefused(X509Certificate invented) {
        assertThatThrownBy(() -> check(invented))
                .hasMessage("a certificate has an unknown algorithm");
    }

    private static void check(X509Certificate certificate) throws GeneralSecurityException {
        KnownAlgorithms.ofJava()
                .checkServerTrusted(new X509Certificate[] {certificate}, "ECDHE_RSA");
    }

    private static X509Certificate changed(X509Certificate certificate, String from, String to)
            throws GeneralSecurityException {
        String hex = HexFormat.of().formatHex(certificate.getEncoded()).replace(from, to);
        return read(new ByteArrayInputStream(HexFormat.of().parseHex(hex)));
    }

    private static X509Certificate read(InputStream bytes) throws GeneralSecurityException {
        return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes);
    }
}
