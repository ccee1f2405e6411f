package flip.lab.sim;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.tools.ToolProvider;

/**
 * Core with a mistake, for controls: they show that a checker would catch it. The mistake is a change to the source, so
 * the product itself has no wrong code. Such a change can also make a later version of flip.
 */
public final class Mutant {
    private static final Path ROOT = Path.of(System.getProperty("flip.repository", ".."));
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /**
     * Change to the source of one class.
     *
     * @param type class with its package
     * @param right text that occurs exactly once in the source
     * @param wrong text that takes its place
     */
    private record Edit(String type, String right, String wrong) {
        /** Writes the changed source to the folder, on top of earlier edits. */
        Path write(Path folder) throws IOException {
            String module = Splitter.on('.').splitToList(type).get(1);
            String file = module + "/src/main/java/" + type.replace('.', '/') + ".java";
            Path original = ROOT.resolve(file);
            Path changed = folder.resolve(original.getFileName());
            String source = Files.readString(Files.exists(changed) ? changed : original);
            int at = source.indexOf(right);
            if (at < 0 || at != source.lastIndexOf(right)) {
                throw new AssertionError("this mutant needs a change, too. Not exactly once in " + file + ": " + right);
            }
            return Files.writeString(changed, source.replace(right, wrong));
        }
    }

    private final ImmutableList<Edit> edits;

    private Mutant(ImmutableList<Edit> edits) {
        this.edits = edits;
    }

    /** Makes a core with one wrong place. The text must occur exactly once in the class. */
    public static Mutant of(String type, String right, String wrong) {
        return new Mutant(ImmutableList.of(new Edit(type, right, wrong)));
    }

    /** Adds another wrong place, for a mistake that one place alone does not make. */
    public Mutant and(String type, String right, String wrong) {
        return new Mutant(ImmutableList.<Edit>builder()
                .addAll(edits)
                .add(new Edit(type, right, wrong))
                .build());
    }

    /**
     * Code that runs with the mistake. It is a lambda, and captures only what can be serialized.
     *
     * @param <T> class of the JDK, because other classes exist once with the mistake and once without
     */
    interface Code<T> extends Supplier<T>, Serializable {}

    /** Runs code with the mistake. All classes are loaded anew for that. */
    <T> T run(Code<T> code) throws IOException, ClassNotFoundException {
        Path folder = Files.createTempDirectory("mutant");
        try {
            compile(folder);
            try (URLClassLoader loader = loader(folder)) {
                return copy(code, loader).get();
            }
        } finally {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** Writes the changed classes to the folder, each in the folder of its package. */
    public void compile(Path folder) throws IOException {
        Set<String> arguments = new LinkedHashSet<>();
        Collections.addAll(arguments, "-proc:none", "-nowarn", "-cp", CLASS_PATH, "-d", folder.toString());
        for (Edit edit : edits) {
            arguments.add(edit.write(folder).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new)) != 0) {
            throw new AssertionError(errors.toString(StandardCharsets.UTF_8));
        }
    }

    /** Finds the changed classes first, and everything else on the class path of the tests. */
    private static URLClassLoader loader(Path folder) throws IOException {
        List<URL> urls = new ArrayList<>(List.of(folder.toUri().toURL()));
        for (String entry : Splitter.on(File.pathSeparatorChar).split(CLASS_PATH)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Copies a lambda to the classes of that loader. */
    @SuppressWarnings("unchecked") // The copy has the same type arguments.
    private static <T> Supplier<T> copy(Code<T> code, ClassLoader loader) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(code);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass described) throws ClassNotFoundException {
                return Class.forName(described.getName(), false, loader);
            }
        }) {
            return (Supplier<T>) in.readObject();
        }
    }
}
