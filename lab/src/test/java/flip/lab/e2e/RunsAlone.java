package flip.lab.e2e;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks an end-to-end test that needs the machine to itself. Maven runs these tests last, one at a time. JUnit cannot
 * do that for a method: a global lock on one method isolates its whole class.
 */
@Tag("alone")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface RunsAlone {
    /** Why no other test may run meanwhile. */
    String value();
}
