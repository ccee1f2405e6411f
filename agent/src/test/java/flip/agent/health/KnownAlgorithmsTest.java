package flip.agent.health;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownAlgorithmsTest {
    /** First bytes of the object identifiers of RSA. One more byte names the algorithm. */
    private static final String RSA = "06092a864886f70d0101";

    @ParameterizedTest
    @ValueSource(strings = {"0b", "01"}) // Of the signature, and of the key.
    void anInventedAlgorithmIsRefusedBeforeJavaJudgesIt(String last)
            throws GeneralSecurityException {
        KnownAlgorithms trust = KnownAlgorithms.ofJava();
        X509Certificate trusted =
                Arrays.stream(trust.getAcceptedIssuers())
                        .filter(it -> it.getSigAlgName().equals("SHA256withRSA"))
                        .findFirst()
                        .orElseThrow();
        trust.checkServerTrusted(new X509Certificate[] {trusted}, "ECDHE_RSA");

        String changed =
                HexFormat.of().formatHex(trusted.getEncoded()).replace(RSA + last, RSA + "7f");
        X509Certificate invented =
                (X509Certificate)
                        CertificateFactory.getInstance("X.509")
                                .generateCertificate(
                                        new ByteArrayInputStream(HexFormat.of().parseHex(changed)));

        assertThatThrownBy(
                        () ->
                                trust.checkServerTrusted(
                                        new X509Certificate[] {invented}, "ECDHE_RSA"))
                .hasMessage("a certificate has an unknown algorithm");
    }
}
