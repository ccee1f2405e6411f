package flip.agent.cli.doctor;

import com.google.gson.annotations.SerializedName;
import flip.agent.os.TextSanitizer;

/**
 * The result of one check of a host.
 *
 * @param level whether something is wrong
 * @param check the thing that was checked, in a word or two
 * @param found the result, as a sentence
 * @param remedy what to do; empty if nothing is wrong
 */
record Finding(Level level, String check, String found, String remedy) {
    Finding {
        // Names may come from other servers, and go to a terminal.
        check = TextSanitizer.printable(check);
        found = TextSanitizer.printable(found);
        remedy = TextSanitizer.printable(remedy);
    }

    /** Whether something is wrong. */
    enum Level {
        @SerializedName("ok")
        OK,
        @SerializedName("warn")
        WARN,
        @SerializedName("fail")
        FAIL
    }

    static Finding ok(String check, String found) {
        return new Finding(Level.OK, check, found, "");
    }

    static Finding warn(String check, String found, String remedy) {
        return new Finding(Level.WARN, check, found, remedy);
    }

    static Finding fail(String check, String found, String remedy) {
        return new Finding(Level.FAIL, check, found, remedy);
    }
}
