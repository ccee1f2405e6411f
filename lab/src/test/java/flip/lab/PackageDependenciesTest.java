package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import flip.lab.e2e.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The test that enforces which package may use which, according to the tables below. It reads the sources rather than
 * the bytecode, because javac inlines constants, so the bytecode does not show every dependency.
 */
class PackageDependenciesTest {
    private static final String CORE_TABLE = """
            membership.protocol ->
            membership.wire     -> membership.protocol
            membership.lease    -> membership.protocol
            membership.witness  -> membership.protocol membership.wire
            membership          -> membership.protocol membership.wire membership.lease membership.witness
            systems.catalog     -> membership.protocol membership.wire
            systems.placement   -> membership.protocol membership.wire systems.catalog systems.health
            systems.health      -> membership.protocol membership.wire systems.catalog
            systems.command     -> membership.protocol systems.catalog systems.placement
            systems.election    -> membership.protocol membership.wire
            systems             -> membership.protocol membership membership.witness systems.catalog systems.placement
            systems             -> systems.election systems.health systems.event systems.reconciler systems.status
            systems.event       -> membership.protocol membership systems.catalog systems.placement systems.health
            systems.event       -> membership.witness
            systems.reconciler  -> membership.protocol membership systems.catalog systems.placement systems.health
            systems.reconciler  -> membership.wire systems.event
            systems.status      -> membership.protocol membership.wire membership systems.catalog systems.placement
            systems.status      -> membership.witness systems.reconciler
            systems.diagnosis   -> membership.protocol membership systems.catalog systems.placement systems.health
            systems.diagnosis   -> membership.witness systems.reconciler systems.status
            systems.forecast    -> membership.protocol membership.witness systems.catalog systems.placement systems.status
            systems.failover    -> membership.protocol membership systems.catalog systems.placement systems.reconciler systems
            systems.failover    -> systems.status
            systems.scripts     -> membership.protocol systems.catalog systems.event
            """;

    /** Each may also use {@code os}, and {@code membership.protocol} for its {@code Moment}. */
    private static final String LINUX_TABLE = """
            os            ->
            address       ->
            process       ->
            unit          -> process
            kernel        -> address
            helper.io     -> kernel process
            helper.https  ->
            helper.jobs   -> kernel process helper.io unit
            helper.net    -> kernel helper.io address
            helper.driver -> kernel helper.io helper.net address
            helper.watch  -> kernel helper.io helper.net address
            helper        -> kernel helper.io helper.driver helper.watch helper.jobs
            """;

    /** Each may also use the core and {@code os}. The root package may use them all. */
    private static final String DAEMON_TABLE = """
            api         ->
            config      -> config.json config.value config.read config.rules config.host
            config.json       ->
            config.value      -> config.json api address
            config.read       -> config.json config.value api address unit
            config.rules      -> config.json config.value address unit
            config.host       -> config.json config.value config.read address unit
            config.edit       -> config.json config.value config.read
            config.guarantees -> config.json config.value
            net         ->
            disk        ->
            script      -> config disk process
            dump        ->
            driver      -> process script disk api telemetry kernel helper.io helper.driver helper.jobs unit
            helper.scripts -> script driver process api config telemetry kernel helper.io
            plugins     -> api telemetry
            host        -> address api driver script config telemetry kernel helper.net
            hooks       -> script plugins config api telemetry
            alert       -> hooks api config disk telemetry
            witness     -> hooks api config net kernel helper.net
            health      -> hooks driver script process helper.https
            telemetry   -> api config kernel
            election    -> api config disk kernel telemetry
            runtime     -> election witness helper.jobs helper.scripts unit
            runtime     -> host api config disk driver dump health hooks net plugins script telemetry
            metrics     -> api net
            control.change  -> runtime api config net script telemetry witness
            control.keys    -> control.change runtime api config disk net telemetry
            control.file    -> control.change control.keys runtime api config disk script telemetry
            control.status  -> runtime api config driver net witness
            control.command -> control.change control.keys control.file control.status
            control.command -> runtime api config disk telemetry
            control         -> control.command control.status runtime api driver dump metrics telemetry
            http        -> api config telemetry
            """;

    /** Each may also use the core and {@code os}. Only {@code cli} may use the root package, to start the daemon. */
    private static final String CLI_TABLE = """
            cli.common  -> api config
            cli.demo    -> cli.common cli.init api config dump kernel net
            cli.doctor  -> cli.common control.file api config health hooks net script address kernel helper.driver process
            cli.doctor  -> alert witness plugins
            cli.elect   -> process cli.common api config driver kernel helper.io helper.jobs
            cli.init    -> cli.common config unit
            cli.migrate -> cli.common config address dump
            cli.cluster -> cli.common control.keys api config script
            cli.agent   -> cli.common api config disk net
            cli.status  -> cli.common api config
            cli.events  -> cli.common api config
            cli.release -> cli.common api config disk driver script helper.scripts helper.jobs unit
            cli.help    -> cli.common config.json
            cli.debug   -> cli.common api config dump
            cli         -> cli.common cli.demo cli.doctor cli.elect cli.init cli.migrate cli.cluster
            cli         -> cli.agent cli.status cli.events cli.release cli.help cli.debug config telemetry
            """;

    /** Each may also use the core. */
    private static final String LAB_TABLE = """
            check   ->
            sim     -> check
            run     -> sim check
            e2e     ->
            measure -> e2e
            bench   -> measure e2e
            faults  -> measure e2e
            faults.twin -> faults measure e2e check
            """;

    /** The package in an import, or in a qualified name of a class. */
    private static final Pattern REFERENCE = Pattern.compile("\\b(flip(?:\\.[a-z][a-z0-9]*)+)\\.[A-Z*]");

    private final MutableGraph<String> allowed = GraphBuilder.directed().build();

    PackageDependenciesTest() {
        List<String> core = addTable("flip.", CORE_TABLE);
        for (String name : addTable("flip.agent.", LINUX_TABLE)) {
            allow(name, List.of("flip.agent.os", "flip.membership.protocol"));
        }
        for (String name : addTable("flip.agent.", CLI_TABLE)) {
            allow(name, core);
            allow(name, List.of("flip.agent.os"));
        }
        for (String name : addTable("flip.agent.", DAEMON_TABLE)) {
            allow(name, core);
            allow(name, List.of("flip.agent.os"));
            allow("flip.agent", List.of(name));
        }
        // Whoever may load a configuration may use these too. The readers and the rules stay behind that door.
        List<String> offered = Stream.of("json", "value", "host", "edit", "guarantees")
                .map("flip.agent.config."::concat)
                .toList();
        List.copyOf(allowed.predecessors("flip.agent.config")).forEach(name -> allow(name, offered));
        allow("flip.agent", core);
        allow("flip.agent", List.of("flip.agent.os", "flip.agent.kernel"));
        allow("flip.agent.cli", List.of("flip.agent"));
        allow("flip.agent.cli.elect", List.of("flip.client"));
        allow("flip.agent", List.of("flip.plugin"));
        allow("flip.agent.plugins", List.of("flip.plugin"));
        addTable("flip.lab.", LAB_TABLE).forEach(name -> allow(name, core));
        List.of("flip.lab.e2e", "flip.lab.bench", "flip.lab.faults")
                .forEach(name -> allow(name, List.of("flip.client")));
    }

    @Test
    void theTableHasNoCycle() {
        assertThat(Graphs.hasCycle(allowed)).as("the table has a cycle").isFalse();
    }

    @Test
    void theTableListsExactlyThePackagesThatExist() throws IOException {
        assertThat(sources().stream().map(Source::packageName).distinct())
                .containsExactlyInAnyOrderElementsOf(allowed.nodes());
    }

    @Test
    void everySourceKeepsToTheTable() throws IOException {
        List<String> violations = new ArrayList<>();
        for (Source source : sources()) {
            forbiddenPackages(source.packageName(), Files.readString(source.file()))
                    .forEach(used -> violations.add(source.file() + " uses " + used));
        }

        assertThat(violations).isEmpty();
    }

    @Test
    void importsAndQualifiedNamesAreBothSeen() {
        String text = """
                import static flip.agent.script.ScriptRunner.LIMIT;
                import flip.agent.disk.*;
                import flip.agent.os.FileAccess;
                class Example { int code = flip.agent.Agent.HALTED; }
                """;

        assertThat(forbiddenPackages("flip.agent.config", text))
                .containsExactly("flip.agent.script", "flip.agent.disk", "flip.agent");
    }

    private List<String> forbiddenPackages(String from, String text) {
        return REFERENCE
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .filter(to -> !to.equals(from) && !allowed.hasEdgeConnecting(from, to))
                .distinct()
                .toList();
    }

    /** Allows the arrows of a table, and returns its packages. */
    private List<String> addTable(String prefix, String table) {
        List<String> packages = new ArrayList<>();
        for (String row : table.lines().toList()) {
            List<String> names = Splitter.onPattern(" |->")
                    .omitEmptyStrings()
                    .splitToStream(row)
                    .map(prefix::concat)
                    .toList();
            packages.add(names.get(0));
            allow(names.get(0), names);
        }
        return packages;
    }

    private void allow(String from, List<String> targets) {
        allowed.addNode(from);
        targets.stream().filter(to -> !to.equals(from)).forEach(to -> allowed.putEdge(from, to));
    }

    private record Source(String packageName, Path file) {}

    private static List<Source> sources() throws IOException {
        List<Source> sources = new ArrayList<>();
        for (String module :
                List.of("membership", "systems", "clients/java", "agent/linux", "agent/daemon", "agent/cli", "lab")) {
            Path root = Repository.root().resolve(module + "/src/main/java");
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file :
                        files.filter(it -> it.toString().endsWith(".java")).toList()) {
                    String folder = String.valueOf(root.relativize(file).getParent());
                    sources.add(new Source(folder.replace('/', '.'), file));
                }
            }
        }
        return sources;
    }
}
