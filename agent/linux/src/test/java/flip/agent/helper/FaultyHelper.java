package flip.agent.helper;

import flip.agent.kernel.Kernel;
import java.util.List;

/**
 * The helper with a faulty kernel, for the tests of the lab. The variable FAULT names a class whose constructor takes
 * the real kernel.
 */
public final class FaultyHelper {
    private FaultyHelper() {}

    public static void main(String[] arguments) {
        HelperMain.run(List.of(arguments), FaultyHelper::wrap);
    }

    private static Kernel wrap(Kernel real) {
        try {
            var constructor =
                    Class.forName("flip.agent." + System.getenv("FAULT")).getDeclaredConstructor(Kernel.class);
            constructor.setAccessible(true);
            return (Kernel) constructor.newInstance(real);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no such fault", e);
        }
    }
}
