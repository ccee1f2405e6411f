package flip.agent.election;

import flip.agent.os.ProcFs;
import java.io.IOException;
import java.nio.file.Path;

/** A leader in a process of its own. It closes its connection at the end of its input, and still lives on. */
final class RemoteLeader {
    private RemoteLeader() {}

    static Process start(Path socket, String join) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        RemoteLeader.class.getName(),
                        socket.toString(),
                        join)
                .start();
    }

    public static void main(String[] arguments) throws IOException {
        try (LineClient client = new LineClient(Path.of(arguments[0]))) {
            String self = ProcFs.identity(ProcessHandle.current().pid()).orElseThrow();
            client.send(arguments[1].replace("SELF", self)).next("selected");
            client.ping();
            System.out.println(); // It has a permit.
            System.in.readAllBytes();
        }
        ProcessHandle.current().parent().orElseThrow().onExit().join();
    }
}
