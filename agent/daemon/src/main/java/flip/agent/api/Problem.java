package flip.agent.api;

import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Severity;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A fault, or a lasting condition that the operator should know.
 *
 * @param code stable name, for programs
 * @param severity {@code critical} and {@code error} decide the verdict; the rest are warnings
 * @param message what is wrong, for people. The wording may change
 * @param remedy what to do, in whole sentences
 * @param fields what it is about, such as {@code server}, {@code system} and {@code datum}
 */
public record Problem(ProblemCode code, Severity severity, String message, String remedy, Map<String, String> fields) {
    /** Field with the code of the cause, in a problem that follows from another one. */
    public static final String EFFECT_OF = "effect_of";

    /** Field that names, for people, the other addresses or jobs that have this problem for the same cause. */
    public static final String SAME_FOR = "same_for";

    /** Field of a problem that the {@link #SAME_FOR} of another one covers, so that people need not read it. */
    public static final String REPEATED = "repeated";

    /** Field of a placeholder, with the number of the problems of its code that the list has no room for. */
    public static final String OMITTED = "omitted";

    public Problem {
        fields = Collections.unmodifiableMap(new TreeMap<>(fields));
    }

    /** Makes a problem with the severity and the usual remedy of its code. */
    public static Problem of(ProblemCode code, String message) {
        return new Problem(code, code.severity(), message, Remedies.of(code), Map.of());
    }

    /** Returns a copy with one more field. */
    public Problem with(String field, Object value) {
        Map<String, String> more = new TreeMap<>(fields);
        more.put(field, value.toString());
        return new Problem(code, severity, message, remedy, more);
    }

    /** Returns a copy with the fields {@code system} and {@code datum}. */
    public Problem withDatum(DatumName name) {
        return with("system", name.system()).with("datum", name.datum());
    }

    /** Returns a copy with another message. */
    public Problem withMessage(String other) {
        return new Problem(code, severity, other, remedy, fields);
    }

    /** Returns a copy with a more exact remedy. */
    public Problem withRemedy(String exact) {
        return new Problem(code, severity, message, exact, fields);
    }

    /** Returns whether this follows from the nearest problem above it that does not. */
    public boolean isEffect() {
        return fields.containsKey(EFFECT_OF);
    }

    /** Returns whether a cluster with this problem still counts as healthy. */
    public boolean isWarning() {
        return !severity.isAtLeast(Severity.ERROR);
    }

    /** Message and remedy on one line, for the log. */
    public String line() {
        return message + ". " + remedy;
    }
}
