package io.fairlead.chaos.mutants;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Loads an isolated copy of the library and the simulator, with some classes replaced by mutants. No Fairlead types are
 * shared with the test's class loader.
 */
final class MutantClassLoader extends ClassLoader {
    private static final String PACKAGE_PREFIX = "io.fairlead.";

    private final Map<String, byte[]> replaced;

    private MutantClassLoader(Map<String, byte[]> replaced) {
        super("mutants", MutantClassLoader.class.getClassLoader());
        this.replaced = replaced;
    }

    /** Compiles the sources, given by class name, against the library, and returns a loader that substitutes them. */
    static MutantClassLoader fromSources(Map<String, String> sources) {
        return fromSources(sources, libraryClassPath());
    }

    /** Compiles the sources against the given class path, and returns a loader that substitutes them. */
    static MutantClassLoader fromSources(Map<String, String> sources, String classPath) {
        return new MutantClassLoader(sources.isEmpty() ? Map.of() : compile(sources, classPath));
    }

    /** Returns a loader that substitutes already compiled classes, given by class name. */
    static MutantClassLoader fromBytecode(Map<String, byte[]> classes) {
        return new MutantClassLoader(classes);
    }

    private static Map<String, byte[]> compile(Map<String, String> sources, String classPath) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        Map<String, ByteArrayOutputStream> classes = new TreeMap<>();
        List<JavaFileObject> units = new ArrayList<>();
        sources.forEach((name, text) -> units.add(new Source(name, text)));
        StringWriter errors = new StringWriter();
        try (JavaFileManager files =
                new InMemoryFileManager(compiler.getStandardFileManager(null, null, null), classes)) {
            List<String> options = List.of("-nowarn", "-proc:none", "-classpath", classPath);
            if (!compiler.getTask(errors, files, null, options, null, units).call()) {
                throw new AssertionError("this bug does not compile: " + errors);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, byte[]> bytes = new HashMap<>();
        classes.forEach((name, out) -> bytes.put(name, out.toByteArray()));
        return bytes;
    }

    private static String libraryClassPath() {
        return classPathEntryOf(io.fairlead.raft.RaftNode.class)
                + java.io.File.pathSeparator
                + classPathEntryOf(org.slf4j.Logger.class)
                + java.io.File.pathSeparator
                + classPathEntryOf(org.jspecify.annotations.Nullable.class);
    }

    private static String classPathEntryOf(Class<?> type) {
        try {
            CodeSource source =
                    Objects.requireNonNull(type.getProtectionDomain().getCodeSource());
            return Path.of(source.getLocation().toURI()).toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGE_PREFIX)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : defineIsolatedClass(name);
        }
    }

    private Class<?> defineIsolatedClass(String name) throws ClassNotFoundException {
        byte[] bytes = replaced.get(name);
        if (bytes == null) {
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                bytes = in.readAllBytes();
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String name, String text) {
            super(URI.create("string:///" + name.replace('.', '/') + Kind.SOURCE.extension), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    private static final class InMemoryFileManager extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> classes;

        InMemoryFileManager(JavaFileManager real, Map<String, ByteArrayOutputStream> classes) {
            super(real);
            this.classes = classes;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            classes.put(name, out);
            URI uri = URI.create("memory:///" + java.net.URLEncoder.encode(name, StandardCharsets.UTF_8));
            return new SimpleJavaFileObject(uri, kind) {
                @Override
                public OutputStream openOutputStream() {
                    return out;
                }
            };
        }
    }
}
