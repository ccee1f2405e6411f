package flip.mutant;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.tools.ToolProvider;

/**
 * Core with a mistake, for controls: they show that a checker would catch it. The mistake is a change to the source, so
 * the product itself has no wrong code. Such a change can also make a later version of flip.
 */
public final class Mutant {
    private static final Path ROOT = Path.of(System.getProperty("flip.repository", ".."));
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /** Class files of each mutant that has run. Several controls use the same mutant, and compiling is slow. */
    private static final Map<ImmutableList<Edit>, ImmutableMap<String, byte[]>> COMPILED = new ConcurrentHashMap<>();

    /**
     * Change to the source of one class.
     *
     * @param type class with its package
     * @param right text that occurs exactly once in the source
     * @param wrong text that takes its place
     */
    private record Edit(String type, String right, String wrong) {
        Path file() {
            String module = Splitter.on('.').splitToList(type).get(1);
            return ROOT.resolve(module + "/src/main/java/" + type.replace('.', '/') + ".java");
        }

        String applyTo(String source) {
            int at = source.indexOf(right);
            if (at < 0 || at != source.lastIndexOf(right)) {
                throw new AssertionError(
                        "this mutant needs a change, too. Not exactly once in " + file() + ": " + right);
            }
            return source.replace(right, wrong);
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
     * @param <T> no class of flip, because those exist once with the mistake and once without
     */
    public interface Code<T> extends Supplier<T>, Serializable {}

    /** Runs code with the mistake. All classes of flip are loaded anew for that. */
    public <T> T run(Code<T> code) {
        try {
            return copy(code, new MutantLoader(COMPILED.computeIfAbsent(edits, _ -> classFiles())))
                    .get();
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalArgumentException("the code captures something that cannot be serialized", e);
        }
    }

    /**
     * Checks that the core still has the text which this mutant replaces. That costs almost nothing, so a mutant that
     * runs only in the weekly tests still fails with the change that has made it stale.
     *
     * @throws AssertionError if a text does not occur exactly once
     */
    public void checkQuotes() {
        var _ = changedSources();
    }

    /** Returns the text of each changed class, by the path of its original. */
    private Map<Path, String> changedSources() {
        Map<Path, String> sources = new LinkedHashMap<>();
        try {
            for (Edit edit : edits) {
                String source = sources.get(edit.file());
                sources.put(edit.file(), edit.applyTo(source != null ? source : Files.readString(edit.file())));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sources;
    }

    /** Compiles the changed classes, and returns their bytes by the path of the class file. */
    private ImmutableMap<String, byte[]> classFiles() {
        try {
            Path folder = Files.createTempDirectory("mutant");
            try {
                compile(folder);
                ImmutableMap.Builder<String, byte[]> files = ImmutableMap.builder();
                for (Path file : MoreFiles.fileTraverser().breadthFirst(folder)) {
                    if (file.toString().endsWith(".class")) {
                        files.put(folder.relativize(file).toString(), Files.readAllBytes(file));
                    }
                }
                return files.buildOrThrow();
            } finally {
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the changed classes to the folder, each in the folder of its package. */
    public void compile(Path folder) throws IOException {
        List<String> arguments = new ArrayList<>();
        Collections.addAll(arguments, "-proc:none", "-nowarn", "-cp", CLASS_PATH, "-d", folder.toString());
        for (Map.Entry<Path, String> source : changedSources().entrySet()) {
            Path changed = folder.resolve(source.getKey().getFileName());
            arguments.add(Files.writeString(changed, source.getValue()).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new)) != 0) {
            throw new AssertionError(errors.toString(StandardCharsets.UTF_8));
        }
    }

    /** Loads the classes of flip again, and prefers the changed ones. Libraries are shared with the test. */
    private static final class MutantLoader extends ClassLoader {
        private final ImmutableMap<String, byte[]> changed;

        MutantLoader(ImmutableMap<String, byte[]> changed) {
            super(Mutant.class.getClassLoader());
            this.changed = changed;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("flip.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            String file = name.replace('.', '/') + ".class";
            byte[] mutated = changed.get(file);
            try (InputStream in = mutated != null ? new ByteArrayInputStream(mutated) : getResourceAsStream(file)) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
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
