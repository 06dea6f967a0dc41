import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Replaces {@code invokedynamic} in a jar with ordinary bytecode: lambdas become classes, and records get plain
 * {@code equals} and {@code hashCode} methods. The JVM would otherwise generate hundreds of classes while a member
 * starts, and compile its own bytecode generator to do so.
 *
 * <p>The result behaves like the code that the JVM generates. Serializable lambdas, lambdas that need an unboxing or
 * widening conversion, and classes older than Java 11, which have no nests, are left as they are.
 */
public final class InvokeDynamicRewriter {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final Type OBJECTS = Type.getType(Objects.class);
    private static final String INSTANCE = "INSTANCE";

    private InvokeDynamicRewriter() {}

    /** Rewrites the jars of the class path {@code args[0]} in place. */
    public static void main(String[] args) throws IOException {
        for (String jar : args[0].split(File.pathSeparator, -1)) {
            rewrite(Path.of(jar));
        }
    }

    private static void rewrite(Path jar) throws IOException {
        Map<String, byte[]> files = readJar(jar);
        Map<String, ClassNode> classes = new TreeMap<>();
        files.forEach((name, bytes) -> {
            if (name.endsWith(".class")) {
                ClassNode type = new ClassNode();
                new ClassReader(bytes).accept(type, 0);
                if ((type.version & 0xFFFF) >= Opcodes.V11) {
                    classes.put(type.name, type);
                }
            }
        });
        for (ClassNode owner : List.copyOf(classes.values())) {
            owner.methods.replaceAll(InvokeDynamicRewriter::replaceRecordMethod);
            ClassNode nest = owner.nestHostClass == null ? owner : classes.get(owner.nestHostClass);
            for (ClassNode lambda : replaceLambdas(owner)) {
                // Members of a nest may call the private method that holds the lambda's body.
                lambda.visitNestHost(nest.name);
                nest.visitNestMember(lambda.name);
                classes.put(lambda.name, lambda);
            }
        }
        for (ClassNode type : classes.values()) {
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            type.accept(writer);
            files.put(type.name + ".class", writer.toByteArray());
        }
        writeJar(jar, files);
    }

    private static Map<String, byte[]> readJar(Path path) throws IOException {
        Map<String, byte[]> files = new LinkedHashMap<>();
        try (ZipFile jar = new ZipFile(path.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                files.put(entry.getName(), jar.getInputStream(entry).readAllBytes());
            }
        }
        return files;
    }

    private static void writeJar(Path path, Map<String, byte[]> files) throws IOException {
        try (ZipOutputStream jar = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(path)))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 12, 0)); // Keeps the build reproducible.
                jar.putNextEntry(entry);
                jar.write(file.getValue());
            }
        }
    }

    private static MethodNode replaceRecordMethod(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof InvokeDynamicInsnNode site
                    && site.bsm.getOwner().equals("java/lang/runtime/ObjectMethods")
                    && !site.name.equals("toString")) {
                MethodNode plain = new MethodNode(method.access, method.name, method.desc, null, null);
                GeneratorAdapter code = new GeneratorAdapter(plain, method.access, method.name, method.desc);
                Handle[] fields = Arrays.copyOfRange(site.bsmArgs, 2, site.bsmArgs.length, Handle[].class);
                if (site.name.equals("equals")) {
                    writeEquals(code, (Type) site.bsmArgs[0], fields);
                } else {
                    writeHashCode(code, (Type) site.bsmArgs[0], fields);
                }
                return plain;
            }
        }
        return method;
    }

    private static void writeEquals(GeneratorAdapter code, Type record, Handle[] fields) {
        Label equal = new Label();
        Label different = new Label();
        code.loadThis();
        code.loadArg(0);
        code.ifCmp(OBJECT, GeneratorAdapter.EQ, equal);
        code.loadArg(0);
        code.instanceOf(record);
        code.ifZCmp(GeneratorAdapter.EQ, different);
        for (Handle field : fields) {
            Type type = Type.getType(field.getDesc());
            code.loadThis();
            code.getField(record, field.getName(), type);
            code.loadArg(0);
            code.checkCast(record);
            code.getField(record, field.getName(), type);
            if (isPrimitive(type)) {
                code.invokeStatic(wrapper(type), new Method("compare", "(" + type + type + ")I"));
                code.ifZCmp(GeneratorAdapter.NE, different);
            } else {
                code.invokeStatic(OBJECTS, Method.getMethod("boolean equals(Object, Object)"));
                code.ifZCmp(GeneratorAdapter.EQ, different);
            }
        }
        for (Label result : List.of(equal, different)) {
            code.mark(result);
            code.visitFrame(Opcodes.F_NEW, 0, null, 0, null);
            code.push(result == equal);
            code.returnValue();
        }
    }

    private static void writeHashCode(GeneratorAdapter code, Type record, Handle[] fields) {
        code.push(0);
        for (Handle field : fields) {
            Type type = Type.getType(field.getDesc());
            code.push(31);
            code.visitInsn(Opcodes.IMUL);
            code.loadThis();
            code.getField(record, field.getName(), type);
            if (isPrimitive(type)) {
                code.invokeStatic(wrapper(type), new Method("hashCode", "(" + type + ")I"));
            } else {
                code.invokeStatic(OBJECTS, Method.getMethod("int hashCode(Object)"));
            }
            code.visitInsn(Opcodes.IADD);
        }
        code.returnValue();
    }

    private static boolean isPrimitive(Type type) {
        return type.getSort() != Type.OBJECT && type.getSort() != Type.ARRAY;
    }

    private static Type wrapper(Type primitive) {
        return Type.getType(MethodType.fromMethodDescriptorString("()" + primitive, null)
                .wrap()
                .returnType());
    }

    private static List<ClassNode> replaceLambdas(ClassNode owner) {
        List<ClassNode> lambdas = new ArrayList<>();
        for (MethodNode method : owner.methods) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction instanceof InvokeDynamicInsnNode site
                        && site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                        && site.bsm.getName().equals("metafactory")) {
                    ClassNode lambda = newClass(owner.name + "$$Fn" + lambdas.size(), owner.version, site);
                    if (tryAddInterfaceMethod(lambda, site)) {
                        lambdas.add(lambda);
                        method.instructions.insert(site, instantiate(lambda, site, method.maxLocals));
                        method.instructions.remove(site);
                    }
                }
            }
        }
        return lambdas;
    }

    /** The code in place of a call site. A factory would be one more method to interpret and compile for each lambda. */
    private static InsnList instantiate(ClassNode lambda, InvokeDynamicInsnNode site, int firstFreeLocal) {
        MethodNode code = new MethodNode();
        Type[] captured = Type.getArgumentTypes(site.desc);
        if (captured.length == 0) {
            code.visitFieldInsn(Opcodes.GETSTATIC, lambda.name, INSTANCE, "L" + lambda.name + ";");
            return code.instructions;
        }
        // The new object has to be below the captured values, which are on the stack already.
        int local = firstFreeLocal;
        for (int i = captured.length - 1; i >= 0; i--) {
            code.visitVarInsn(captured[i].getOpcode(Opcodes.ISTORE), local);
            local += captured[i].getSize();
        }
        code.visitTypeInsn(Opcodes.NEW, lambda.name);
        code.visitInsn(Opcodes.DUP);
        for (Type type : captured) {
            local -= type.getSize();
            code.visitVarInsn(type.getOpcode(Opcodes.ILOAD), local);
        }
        code.visitMethodInsn(
                Opcodes.INVOKESPECIAL,
                lambda.name,
                "<init>",
                Type.getMethodDescriptor(Type.VOID_TYPE, captured),
                false);
        return code.instructions;
    }

    /** Returns a class with a field for each captured value, or with a shared instance if there are none. */
    private static ClassNode newClass(String name, int version, InvokeDynamicInsnNode site) {
        Type self = Type.getObjectType(name);
        Type[] captured = Type.getArgumentTypes(site.desc);
        String[] interfaces = {Type.getReturnType(site.desc).getInternalName()};
        ClassNode lambda = new ClassNode();
        lambda.visit(version, ACC_FINAL | ACC_SYNTHETIC, name, null, OBJECT.getInternalName(), interfaces);

        Method constructor = new Method("<init>", Type.VOID_TYPE, captured);
        GeneratorAdapter code = new GeneratorAdapter(0, constructor, null, null, lambda);
        code.loadThis();
        code.invokeConstructor(OBJECT, new Method("<init>", "()V"));
        for (int i = 0; i < captured.length; i++) {
            lambda.visitField(ACC_PRIVATE | ACC_FINAL, "value" + i, captured[i].getDescriptor(), null, null);
            code.loadThis();
            code.loadArg(i);
            code.putField(self, "value" + i, captured[i]);
        }
        code.returnValue();

        if (captured.length == 0) {
            lambda.visitField(ACC_STATIC | ACC_FINAL, INSTANCE, self.getDescriptor(), null, null);
            code = new GeneratorAdapter(ACC_STATIC, new Method("<clinit>", "()V"), null, null, lambda);
            code.newInstance(self);
            code.dup();
            code.invokeConstructor(self, constructor);
            code.putStatic(self, INSTANCE, self);
            code.returnValue();
        }
        return lambda;
    }

    /** Adds the method that passes the captured values and its arguments to the body. */
    private static boolean tryAddInterfaceMethod(ClassNode lambda, InvokeDynamicInsnNode site) {
        Method erased = new Method(site.name, ((Type) site.bsmArgs[0]).getDescriptor());
        Handle body = (Handle) site.bsmArgs[1];
        Type[] arguments = ((Type) site.bsmArgs[2]).getArgumentTypes();
        GeneratorAdapter code = new GeneratorAdapter(ACC_PUBLIC, erased, null, null, lambda);

        List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(body.getDesc())));
        Type result = Type.getReturnType(body.getDesc());
        int opcode;
        switch (body.getTag()) {
            case Opcodes.H_INVOKESTATIC -> opcode = Opcodes.INVOKESTATIC;
            case Opcodes.H_INVOKEVIRTUAL, Opcodes.H_INVOKEINTERFACE -> {
                opcode = body.isInterface() ? Opcodes.INVOKEINTERFACE : Opcodes.INVOKEVIRTUAL;
                parameters.add(0, Type.getObjectType(body.getOwner()));
            }
            case Opcodes.H_NEWINVOKESPECIAL -> {
                opcode = Opcodes.INVOKESPECIAL;
                result = Type.getObjectType(body.getOwner());
                code.newInstance(result);
                code.dup();
            }
            default -> {
                return false;
            }
        }

        Type[] captured = Type.getArgumentTypes(site.desc);
        for (int i = 0; i < captured.length; i++) {
            code.loadThis();
            code.getField(Type.getObjectType(lambda.name), "value" + i, captured[i]);
        }
        for (int i = 0; i < arguments.length; i++) {
            code.loadArg(i);
            if (!tryConvert(code, erased.getArgumentTypes()[i], arguments[i])
                    || !tryConvert(code, arguments[i], parameters.get(captured.length + i))) {
                return false;
            }
        }
        code.visitMethodInsn(opcode, body.getOwner(), body.getName(), body.getDesc(), body.isInterface());
        boolean isConverted = tryConvert(code, result, erased.getReturnType());
        code.returnValue();
        return isConverted;
    }

    private static boolean tryConvert(GeneratorAdapter code, Type from, Type to) {
        if (from.equals(to) || to.equals(Type.VOID_TYPE)) {
            return true;
        }
        if (isPrimitive(to)) {
            return false;
        }
        code.valueOf(from); // Boxes a primitive, and does nothing otherwise.
        code.checkCast(to);
        return true;
    }
}
