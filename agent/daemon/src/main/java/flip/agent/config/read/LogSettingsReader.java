package flip.agent.config.read;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Json;
import flip.agent.config.value.LogSettings;
import flip.agent.config.value.LogSettings.Format;
import flip.agent.config.value.LogSettings.LocalSocket;
import flip.agent.config.value.LogSettings.Protocol;
import flip.agent.config.value.LogSettings.RemoteHost;
import flip.agent.config.value.LogSettings.Target;
import flip.agent.config.value.Settings;
import flip.agent.os.HostSyntax;
import flip.systems.diagnosis.Severity;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code log}: the name of a driver, or an object like vippy's {@code logging}. */
final class LogSettingsReader {
    static final ConfigKeys KEYS =
            ConfigKeys.keys("log", "driver", "format", "mask", "facility", "socket", "host", "port", "protocol");

    private static final int LOCAL7 = 23;
    private static final long DEFAULT_PORT = 514;

    private static final ImmutableMap<String, Boolean> IS_SYSLOG = ImmutableMap.of("console", false, "syslog", true);
    private static final ImmutableMap<String, Format> FORMATS =
            ImmutableMap.of("text", Format.TEXT, "json", Format.JSON);
    private static final ImmutableMap<String, Protocol> PROTOCOLS =
            ImmutableMap.of("udp", Protocol.UDP, "tcp", Protocol.TCP);
    private static final ImmutableMap<String, Severity> SEVERITIES = ImmutableMap.of(
            "emerg", Severity.EMERGENCY,
            "alert", Severity.ALERT,
            "crit", Severity.CRITICAL,
            "err", Severity.ERROR,
            "warning", Severity.WARNING,
            "notice", Severity.NOTICE,
            "info", Severity.INFO,
            "debug", Severity.DEBUG);
    private static final ImmutableMap<String, Integer> FACILITIES = ImmutableMap.<String, Integer>builder()
            .put("kern", 0)
            .put("user", 1)
            .put("mail", 2)
            .put("daemon", 3)
            .put("auth", 4)
            .put("syslog", 5)
            .put("lpr", 6)
            .put("news", 7)
            .put("uucp", 8)
            .put("cron", 9)
            .put("authpriv", 10)
            .put("ftp", 11)
            .put("local0", 16)
            .put("local1", 17)
            .put("local2", 18)
            .put("local3", 19)
            .put("local4", 20)
            .put("local5", 21)
            .put("local6", 22)
            .put("local7", LOCAL7)
            .buildOrThrow();

    private LogSettingsReader() {}

    /** Reads the key from the top of a file. A relative path starts at the folder. */
    static LogSettings read(JsonFields file, Path folder) {
        Optional<JsonFields> object = file.object()
                .find("log")
                .filter(Json.ObjectNode.class::isInstance)
                .flatMap(it -> JsonFields.of(it, KEYS, file.problems()));
        if (object.isEmpty()) {
            boolean syslog = file.choice("log", IS_SYSLOG).orElse(false);
            return new LogSettings(
                    Format.TEXT,
                    Optional.empty(),
                    LOCAL7,
                    syslog ? Optional.of(LogSettings.DEV_LOG) : Optional.empty());
        }
        JsonFields log = object.get();
        return new LogSettings(
                log.choice("format", FORMATS).orElse(Format.TEXT),
                mask(log),
                log.choice("facility", FACILITIES).orElse(LOCAL7),
                target(log, folder));
    }

    private static Optional<ImmutableSet<Severity>> mask(JsonFields log) {
        ConfigKeys keys = ConfigKeys.keys("mask", SEVERITIES.keySet().toArray(String[]::new));
        return log.section("mask", keys).map(LogSettingsReader::enabled);
    }

    private static ImmutableSet<Severity> enabled(JsonFields mask) {
        return SEVERITIES.entrySet().stream()
                .filter(it -> mask.flag(it.getKey()).orElse(false))
                .map(Map.Entry::getValue)
                .collect(ImmutableSet.toImmutableSet());
    }

    private static Optional<Target> target(JsonFields log, Path folder) {
        // After a misspelt driver, the keys of syslog are no further mistakes.
        if (!log.choice("driver", IS_SYSLOG).orElse(log.has("driver"))) {
            refuse(log, "is only for syslog", "Add \"driver\": \"syslog\".", "socket", "host", "port", "protocol");
            return Optional.empty();
        }
        return Optional.of(log.has("host") ? remote(log) : local(log, folder));
    }

    private static Target local(JsonFields log, Path folder) {
        refuse(log, "needs a host", "Add \"host\", or remove it.", "port", "protocol");
        Path socket = log.path("socket", folder).orElse(LogSettings.DEV_LOG.path());
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length > Settings.MAX_SOCKET_BYTES) {
            refuse(log, "may have at most " + Settings.MAX_SOCKET_BYTES + " bytes", "Choose a shorter path.", "socket");
        }
        return new LocalSocket(socket);
    }

    private static Target remote(JsonFields log) {
        refuse(log, "and host cannot be used together", "Remove one of them.", "socket");
        String remedy = "Write an address or a host name. The port has its own setting, \"port\".";
        Optional<String> host = log.text("host", remedy);
        host.flatMap(HostSyntax::fault).ifPresent(fault -> refuse(log, fault, remedy, "host"));
        return new RemoteHost(
                host.orElse(""),
                log.integer("port", 1, 65_535).orElse(DEFAULT_PORT).intValue(),
                log.choice("protocol", PROTOCOLS).orElse(Protocol.UDP));
    }

    /** Refuses each of these keys that is there. */
    private static void refuse(JsonFields log, String fault, String remedy, String... keys) {
        Stream.of(keys).filter(log::has).forEach(key -> log.refuse(key, key + " " + fault, remedy));
    }
}
