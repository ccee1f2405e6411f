package flip.agent.cli.cluster;

import picocli.CommandLine.Option;

/** Options of an order that lasts. */
final class OrderOptions {
    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "End it by itself after this time, such as 10m or 2h.")
    String duration = "";

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why. `flip status` shows it on every server.")
    String reason = "";
}
