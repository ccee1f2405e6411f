package flip.agent.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Another process that opens a data_dir, prints the result, and keeps the folder if told to. */
final class OtherAgent {
    private OtherAgent() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws InterruptedException {
        try (StateFile promise = StateFile.open(Path.of(arguments[0]))) {
            System.out.println("opened");
            if (arguments[1].equals("hold")) {
                // The test ends this process long before.
                TimeUnit.MINUTES.sleep(1);
            }
            promise.load();
        } catch (IOException e) {
            System.out.println(e.getMessage());
        }
    }
}
