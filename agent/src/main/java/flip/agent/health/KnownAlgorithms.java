package flip.agent.health;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Java's trust in certificates, limited to algorithms that Java knows. Java 17 remembers the name
 * of each algorithm that it has judged, without a limit. So a stranger who answers for the target
 * of a check could fill the heap with invented ones.
 */
record KnownAlgorithms(X509TrustManager usual) implements X509TrustManager {
    /** Java names an unknown algorithm by the numbers of its object identifier. */
    private static final Pattern UNKNOWN = Pattern.compile("(OID\\.)?[\\d.]+");

    private static final String PSS = "RSASSA-PSS";

    /** Makes a factory for sockets with this trust. */
    static SSLSocketFactory sockets() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {ofJava()}, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("Java cannot read its trusted certificates: " + e, e);
        }
    }

    static KnownAlgorithms ofJava() throws GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return new KnownAlgorithms((X509TrustManager) factory.getTrustManagers()[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange)
            throws CertificateException {
        for (X509Certificate each : chain) {
            if (Stream.of(each.getSigAlgName(), each.getPublicKey().getAlgorithm(), digest(each))
                    .anyMatch(UNKNOWN.asMatchPredicate())) {
                throw new CertificateException("a certificate has an unknown algorithm");
            }
        }
        usual.checkServerTrusted(chain, keyExchange);
    }

    /** The digest that a signature names in its parameters; empty if it has none. */
    private static String digest(X509Certificate certificate) throws CertificateException {
        if (!certificate.getSigAlgName().equals(PSS) || certificate.getSigAlgParams() == null) {
            return "";
        }
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance(PSS);
            parameters.init(certificate.getSigAlgParams());
            return parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException("a certificate has a damaged signature", e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyExchange)
            throws CertificateException {
        throw new CertificateException("a health check has no clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return usual.getAcceptedIssuers();
    }
}
