package flip.agent.http;

import com.google.common.primitives.Bytes;
import flip.agent.config.value.HttpSettings;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A certificate with its private key, ready for TLS.
 *
 * @param leaf the first certificate of the chain
 */
record ServerCertificate(SslContext context, X509Certificate leaf) {
    /** The default of 20,480 sessions would let strangers fill the heap. */
    private static final int MAX_SESSIONS = 64;

    private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([^-]+)-----END");

    private static final int DER_SEQUENCE = 0x30;
    private static final int DER_OCTET_STRING = 0x04;
    private static final byte[] DER_ZERO = {2, 1, 0};

    /**
     * Parses the contents of the two PEM files.
     *
     * @throws IOException when they cannot be used, with a sentence that names the file
     */
    static ServerCertificate parse(HttpSettings.Tls files, String chainPem, String keyPem) throws IOException {
        List<X509Certificate> chain = parseChain(files.certFile(), chainPem);
        PrivateKey key = parseKey(files, keyPem, chain.get(0));
        return new ServerCertificate(
                SslContextBuilder.forServer(key, chain)
                        .sslProvider(SslProvider.JDK)
                        .protocols("TLSv1.3", "TLSv1.2")
                        .ciphers(
                                null,
                                (wanted, defaults, supported) -> supported.stream()
                                        .filter(ServerCertificate::isStrong)
                                        .toArray(String[]::new))
                        .sessionCacheSize(MAX_SESSIONS)
                        .build(),
                chain.get(0));
    }

    SslHandler newHandler() {
        SslHandler handler = context.newHandler(Connections.ALLOCATOR);
        // Netty would log each such timeout. The connection has a deadline of its own.
        handler.setCloseNotifyFlushTimeoutMillis(0);
        return handler;
    }

    /** Tells whether a cipher suite has forward secrecy and authenticated encryption. */
    private static boolean isStrong(String suite) {
        return suite.matches("TLS_(ECDHE_\\w+_WITH_)?(AES_\\d+_GCM|CHACHA20)_\\w+");
    }

    private static List<X509Certificate> parseChain(Path file, String pem) throws IOException {
        List<X509Certificate> chain = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            Matcher block = CERTIFICATE.matcher(pem);
            while (block.find()) {
                byte[] der = Base64.getMimeDecoder().decode(block.group(1));
                chain.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + " has a damaged certificate", e);
        }
        if (chain.isEmpty()) {
            throw new IOException(file + " has no certificate in PEM format");
        }
        return chain;
    }

    private static PrivateKey parseKey(HttpSettings.Tls files, String pem, X509Certificate leaf) throws IOException {
        Matcher block = KEY.matcher(pem);
        if (!block.find()) {
            throw new IOException(files.keyFile() + " has no unencrypted private key in PEM format");
        }
        String mismatch = files.keyFile() + " is not the key of the first certificate in " + files.certFile();
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            PrivateKey key = KeyFactory.getInstance(leaf.getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(block.group(1) == null ? der : toPkcs8(der, leaf)));
            if (!isPair(key, leaf)) {
                throw new IOException(mismatch);
            }
            return key;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(mismatch, e);
        }
    }

    /** Tells whether the key belongs to the certificate. During a renewal, only one of the two files may be new. */
    private static boolean isPair(PrivateKey key, X509Certificate leaf) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(leaf.getSignature());
        byte[] signed = signature.sign();
        signature.initVerify(leaf.getPublicKey());
        signature.update(leaf.getSignature());
        return signature.verify(signed);
    }

    /**
     * Wraps a key in PKCS #1 or SEC 1, which many tools write and the JDK cannot read. PKCS #8 adds a version and the
     * algorithm, which is the first member of the public key (RFC 5208).
     */
    private static byte[] toPkcs8(byte[] key, X509Certificate leaf) {
        byte[] publicKey = leaf.getPublicKey().getEncoded();
        int start = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7f : 0);
        byte[] algorithm = Arrays.copyOfRange(publicKey, start, start + 2 + publicKey[start + 1]);
        return der(DER_SEQUENCE, Bytes.concat(DER_ZERO, algorithm, der(DER_OCTET_STRING, key)));
    }

    private static byte[] der(int tag, byte[] value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (value.length > 0xff) {
            out.write(0x82);
            out.write(value.length >> 8);
        } else if (value.length > 0x7f) {
            out.write(0x81);
        }
        out.write(value.length);
        out.writeBytes(value);
        return out.toByteArray();
    }
}
