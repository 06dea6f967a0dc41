package io.fairlead.chaos.mutants;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles sources with an injected bug into a directory, which server processes put first on their class path. */
public final class MutantCompiler {
    private MutantCompiler() {}

    /**
     * Compiles the sources against this JVM's class path.
     *
     * @param sources the source text by class name
     * @param directory the output directory
     */
    public static void compile(Map<String, String> sources, Path directory) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("this Java has no compiler: set JAVA_HOME to a JDK");
        }
        List<Path> texts = new ArrayList<>();
        for (Map.Entry<String, String> source : sources.entrySet()) {
            String name = source.getKey().substring(source.getKey().lastIndexOf('.') + 1);
            texts.add(Files.writeString(directory.resolve(name + ".java"), source.getValue()));
        }
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            List<String> options = List.of(
                    "-nowarn",
                    "-proc:none",
                    "-d",
                    directory.toString(),
                    "-classpath",
                    System.getProperty("java.class.path"));
            Iterable<? extends JavaFileObject> units = files.getJavaFileObjectsFromPaths(texts);
            if (!compiler.getTask(errors, files, null, options, null, units).call()) {
                throw new IllegalStateException("this bug does not compile: " + errors);
            }
        }
    }
}
