package io.fairlead.server;

import java.io.IOException;
import java.io.InputStream;
import java.lang.StackWalker.StackFrame;
import java.net.URL;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Loads the server's classes again, and records where the code of adapters and services is entered on a Raft, watch or
 * lease thread. Every method of that code reports its call, so a violation is found however little time it takes.
 */
public final class SharedThreadProbe extends ClassLoader {
    private static final String SERVER = "io.fairlead.server.";
    private static final Pattern PROBED =
            Pattern.compile(Pattern.quote(SERVER) + "(adapter\\.|api\\.|service\\.|observability.diagnostics.Peer).*");

    private static final ThreadLocal<Boolean> IS_SHARED =
            ThreadLocal.withInitial(() -> Thread.currentThread().getName().matches("raft-.*|kv-watch.*|lease-keeper"));
    private static final String CONTINUATION = CompletableFuture.class.getName() + "$";
    private static final Set<String> ENTRIES = new ConcurrentSkipListSet<>();

    SharedThreadProbe() {
        super(SharedThreadProbe.class.getClassLoader());
    }

    /** Returns and forgets the entries so far, each as {@code THREAD CLASS.METHOD}. */
    public static List<String> takeEntries() {
        List<String> entries = List.copyOf(ENTRIES);
        ENTRIES.removeAll(entries);
        return entries;
    }

    /** Called by the probed methods. A continuation is an entry of its own, whichever code has completed its stage. */
    public static void onCall() {
        if (!IS_SHARED.get()) {
            return;
        }
        List<StackFrame> frames = StackWalker.getInstance()
                .walk(all -> all.takeWhile(frame -> !frame.getClassName().startsWith(CONTINUATION))
                        .toList());
        boolean checksPermission =
                frames.stream().anyMatch(frame -> frame.getClassName().contains(".Authorizer"));
        frames.stream()
                .filter(frame -> !checksPermission
                        && PROBED.matcher(frame.getClassName()).matches())
                .reduce((inner, outer) -> isAdapter(inner) && !isAdapter(outer) ? inner : outer)
                .ifPresent(entry -> ENTRIES.add(Thread.currentThread().getName() + " "
                        + entry.getClassName().replaceFirst(".*\\.", "") + "." + entry.getMethodName()));
    }

    /** An adapter that a service calls back is an entry too. */
    private static boolean isAdapter(StackFrame frame) {
        return frame.getClassName().startsWith(SERVER + "adapter.");
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(SERVER) || name.equals(SharedThreadProbe.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        URL file = getResource(name.replace('.', '/') + ".class");
        if (file == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream in = file.openStream()) {
            byte[] bytes = PROBED.matcher(name).matches() ? withProbes(in) : in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] withProbes(InputStream in) throws IOException {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor probing = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, type, signature, thrown)) {
                    @Override
                    public void visitCode() {
                        super.visitCode();
                        String probe = Type.getInternalName(SharedThreadProbe.class);
                        super.visitMethodInsn(Opcodes.INVOKESTATIC, probe, "onCall", "()V", false);
                    }
                };
            }
        };
        new ClassReader(in).accept(probing, 0);
        return writer.toByteArray();
    }
}
