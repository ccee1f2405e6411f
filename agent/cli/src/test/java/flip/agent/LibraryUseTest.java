package flip.agent;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import flip.agent.api.FakeAgent;
import flip.agent.cli.Main;
import flip.agent.helper.HelperMain;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules for the use of libraries, and of parts of the JDK, in the agent. */
@Tag("slow")
class LibraryUseTest {
    private static final ImportOption WITHOUT_TESTS =
            location -> !location.contains("/test-classes/") && !location.contains("-tests.jar");

    private static final JavaClasses SHIPPED = new ClassFileImporter()
            .withImportOption(WITHOUT_TESTS)
            .importPackages("flip.agent", "flip.systems", "flip.membership");

    private static final JavaClasses SHELL = SHIPPED.that(resideInAPackage("flip.agent.."));

    @Test
    void theClassesOfAllThreeModulesAreFound() {
        assertThat(List.of(Main.class, Agent.class, HelperMain.class)).allMatch(SHELL::contain);
        assertThat(SHELL.contain(FakeAgent.class)).isFalse();
    }

    @Test
    void onlyTelemetryUsesTheBackEndOfTheLog() {
        noClasses()
                .that()
                .resideOutsideOfPackage("flip.agent.telemetry")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("ch.qos.logback..", "java.util.logging..")
                .because("all others write to slf4j")
                .check(SHELL);
    }

    @Test
    void onlyOneClassReadsTheProcessesOfOtherUsers() {
        noClasses()
                .that()
                .doNotHaveSimpleName("ProcFs")
                .should()
                .callMethodWhere(target(nameMatching("children|descendants|allProcesses"))
                        .and(target(owner(nameMatching("java.lang.Process.*")))))
                .because("the JDK reads all of /proc for that, and any user can make it hang")
                .check(SHELL);
    }

    @Test
    void theDaemonDoesNotWaitForTheCommonPool() {
        noClasses()
                .that()
                .resideOutsideOfPackage("flip.agent.cli..")
                .and()
                .doNotHaveSimpleName("Threads")
                .should()
                .callMethod(Process.class, "onExit")
                .orShould()
                .callMethod(ProcessHandle.class, "onExit")
                .orShould()
                .callMethod(CompletableFuture.class, "supplyAsync", Supplier.class)
                .orShould()
                .callMethod(CompletableFuture.class, "runAsync", Runnable.class)
                .because("a plugin may block that pool")
                .check(SHELL);
    }
}
