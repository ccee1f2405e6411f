package flip.agent.script;

import flip.agent.config.host.DefaultPaths;
import flip.agent.config.host.Shebang;
import flip.agent.config.json.SecretMask;
import flip.agent.os.Sandbox;
import flip.agent.os.ShellQuoting;
import flip.agent.os.TextSanitizer;
import flip.systems.catalog.ResourceAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Folders in which scripts are searched: first NAME, then NAME.sh. An absolute path is used as it is, if this host
 * offers it.
 */
public final class ScriptResolver {
    private final List<Path> folders;
    private final IntPredicate trusted;
    private final Predicate<String> offered;

    /** Folders whose scripts run, no matter who owns them. */
    public ScriptResolver(List<Path> folders) {
        this(folders, owner -> true);
    }

    /**
     * Folders that exist when a script is searched.
     *
     * @param trusted whether scripts of the user with that number may run; folders of other users are skipped
     */
    public ScriptResolver(List<Path> folders, IntPredicate trusted) {
        this(folders, trusted, name -> true);
    }

    /** Folders for names that come from the cluster. See {@link ProgramAllowlist}. */
    ScriptResolver(List<Path> folders, IntPredicate trusted, Predicate<String> offered) {
        this.offered = offered;
        this.trusted = trusted;
        this.folders =
                folders.stream().map(Path::toAbsolutePath).map(Path::normalize).toList();
    }

    /** Result of a search. */
    public sealed interface Found {
        /** Script that can be started. */
        record Script(Path file) implements Found {}

        /** No script. The reason is one sentence: what, where, what to do. */
        record Missing(String reason) implements Found {}

        /** Returns the reason why there is no script; empty if there is one. */
        default Optional<String> whyMissing() {
            return this instanceof Missing missing ? Optional.of(missing.reason()) : Optional.empty();
        }

        /** Returns whether this is a script that comes with flip, and not a user's script of the same name. */
        default boolean isShipped() {
            try {
                return this instanceof Script script
                        && Files.isSameFile(
                                script.file().toRealPath().resolveSibling(""), DefaultPaths.shippedScripts());
            } catch (IOException noShippedScripts) {
                return false;
            }
        }
    }

    /** Returns the program of the driver of jobs. */
    private static Path jobDriver() {
        return Path.of(System.getProperty("flip.home", ""), "scripts/lib/jobs.sh");
    }

    /** Returns the script of the first folder that has it, even if it cannot be run from there. */
    public Found find(String name) {
        if (name.equals(ResourceAgent.JOBS)) {
            return check(jobDriver());
        }
        if (name.isBlank()) {
            return new Found.Missing("a script has an empty name: give it one");
        }
        Optional<String> refusal = whyNotOffered(name);
        if (refusal.isPresent()) {
            return new Found.Missing(refusal.get());
        }
        try {
            Path asGiven = Path.of(name);
            if (asGiven.isAbsolute()) {
                return Files.exists(asGiven)
                        ? absolute(asGiven)
                        : new Found.Missing(Sandbox.current()
                                .explain("there is no script " + shown(name) + ": put it there or correct the path"
                                        + hint(name)));
            }
            for (Path folder : folders) {
                if (!isTrusted(folder)) {
                    continue;
                }
                for (String spelling : List.of(name, name + ".sh")) {
                    Path file = folder.resolve(spelling);
                    if (Files.exists(file) && !isFolderBesideScript(file)) {
                        return inFolder(folder, file);
                    }
                }
            }
        } catch (InvalidPathException e) {
            return new Found.Missing("\"" + shown(name) + "\" cannot be the name of a script: correct it");
        }
        return new Found.Missing(missing(shown(name)) + hint(name));
    }

    /** Tells why this host would not run a script, without a look at the disk. */
    public Optional<String> whyNotOffered(String name) {
        return offered.test(name)
                ? Optional.empty()
                : Optional.of("the server does not offer "
                        + shown(name)
                        + ": if it should, list it in \"programs\", and run `flip reload`");
    }

    /** A path into one of the folders gets the same checks as a name. */
    private Found absolute(Path file) {
        Path folder = file.resolveSibling("");
        if (!folders.contains(folder)) {
            return check(file);
        }
        return isTrusted(folder)
                ? inFolder(folder, file)
                : new Found.Missing("the directory of script "
                        + file
                        + " belongs to another user: run chown root "
                        + ShellQuoting.quoted(folder));
    }

    private Found inFolder(Path folder, Path file) {
        if (isWorldWritable(folder)) {
            return new Found.Missing("all users can write to the script directory %s: run chmod o-w %s"
                    .formatted(folder, ShellQuoting.quoted(folder)));
        }
        if (!isTrusted(file)) {
            return new Found.Missing(
                    "script %s belongs to neither root nor the owner of the configuration: run chown root %s"
                            .formatted(file, ShellQuoting.quoted(file)));
        }
        return check(file);
    }

    /**
     * Tells whether a trusted user owns the path. The owner of a path, or of a link there, could put any script in its
     * place. Below a folder such as /tmp, any user can make a path that is missing now.
     */
    private boolean isTrusted(Path path) {
        try {
            return !path.getFileSystem().supportedFileAttributeViews().contains("unix")
                    || (trusted.test((Integer) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS))
                            && trusted.test((Integer) Files.getAttribute(path, "unix:uid")));
        } catch (IOException e) {
            return false; // The caller says that no script is there.
        }
    }

    /** Returns whether others may write there. Then anybody's script would run as the agent's user. */
    private static boolean isWorldWritable(Path path) {
        try {
            PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
            return view != null && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_WRITE);
        } catch (IOException e) {
            return false; // The start of the script reports the error.
        }
    }

    /** Returns whether a folder such as "ip" stands beside a script "ip.sh". It does not hide the script. */
    private static boolean isFolderBesideScript(Path file) {
        return Files.isDirectory(file) && Files.isRegularFile(Path.of(file + ".sh"));
    }

    /** A name that is not found may be a whole command line, or a variable that was meant for a shell. */
    static String shown(String name) {
        return TextSanitizer.printable(SecretMask.inProgram(name));
    }

    /** An error hides what follows a space, so without this the reader would look for a script that exists. */
    private static String hint(String name) {
        return name.contains(" ") ? ". The whole text counts as one name here, so it cannot contain arguments" : "";
    }

    private String missing(String name) {
        return switch (folders.size()) {
            case 0 -> "there is no directory in which to look for script \"%s\": set \"scripts_dir\"".formatted(name);
            default ->
                "there is no script \"%s\" or \"%s.sh\" in %s: put it there or correct its name"
                        .formatted(
                                name,
                                name,
                                String.join(
                                        " or ",
                                        folders.stream().map(Path::toString).toList()));
        };
    }

    private static Found check(Path file) {
        if (!Files.isRegularFile(file)) {
            String kind = Files.isDirectory(file) ? "a directory" : "not a file";
            return new Found.Missing("script %s is %s: put a script there or correct its name".formatted(file, kind));
        }
        if (!Files.isExecutable(file)) {
            return new Found.Missing(
                    "script %s is not executable: run chmod a+rx %s".formatted(file, ShellQuoting.quoted(file)));
        }
        if (!Files.isReadable(file)) {
            return new Found.Missing("script %s cannot be read by user %s: run chmod a+rx %s"
                    .formatted(file, System.getProperty("user.name"), ShellQuoting.quoted(file)));
        }
        if (file.toFile().length() == 0) { // A full disk leaves empty files, and an empty script would succeed.
            return new Found.Missing("script %s is empty: install it again".formatted(file));
        }
        if (isWorldWritable(file)) {
            return new Found.Missing(
                    "everybody may write to script %s: run chmod o-w %s".formatted(file, ShellQuoting.quoted(file)));
        }
        return Shebang.whyLineEndsFail(file).<Found>map(Found.Missing::new).orElse(new Found.Script(file));
    }
}
