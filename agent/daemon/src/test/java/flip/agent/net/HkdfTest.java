package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Test vectors of RFC 5869, appendix A, for SHA-256: their first 32 bytes. */
class HkdfTest {
    private static final HexFormat HEX = HexFormat.of();

    @Test
    void theFirstVectorHolds() {
        check(
                "0b".repeat(22),
                "000102030405060708090a0b0c",
                "f0f1f2f3f4f5f6f7f8f9",
                "077709362c2e32df0ddc3f0dc47bba6390b6c73bb50f9c3122ec844ad7c2b3e5",
                "3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf");
    }

    @Test
    void theSecondVectorWithLongInputsHolds() {
        check(
                run(0x00, 0x4f),
                run(0x60, 0xaf),
                run(0xb0, 0xff),
                "06a6b88c5853361a06104c9ceb35b45cef760014904671014a193f40c15fc244",
                "b11e398dc80327a1c8e7f78c596a49344f012eda2d4efad8a050cc4c19afa97c");
    }

    private static void check(String secret, String salt, String info, String key, String result) {
        byte[] extracted = KeyRing.extract(HEX.parseHex(salt), HEX.parseHex(secret));

        assertThat(HEX.formatHex(extracted)).isEqualTo(key);
        assertThat(HEX.formatHex(KeyRing.expand(extracted, HEX.parseHex(info)))).isEqualTo(result);
    }

    /** Makes hex text of all bytes from the first to the last. */
    private static String run(int first, int last) {
        StringBuilder hex = new StringBuilder();
        for (int value = first; value <= last; value++) {
            hex.append(HEX.toHexDigits((byte) value));
        }
        return hex.toString();
    }
}
