package flip.lab.e2e;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines that run a class of the laboratory as a process of its own. */
public final class JavaCommand {
    private JavaCommand() {}

    /** Uses the Java and the class path of this process. */
    public static List<String> of(Class<?> main, Object... arguments) {

        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
        command.addAll(List.of("-Xmx64m", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        List.of(arguments).forEach(each -> command.add(each.toString()));
        return command;
    }
}
