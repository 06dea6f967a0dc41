package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Wraps implementations of interfaces, and runs a fault in the next call of a chosen method. */
final class FaultInjector {
    /** The group whose stores and files are not wrapped. */
    static final long HEALTHY_GROUP = 2;

    /** The wrapped objects that an {@code open} method has returned, and that have not been closed. */
    final Set<Object> open = ConcurrentHashMap.newKeySet();

    private final ConcurrentHashMap<String, Runnable> faults = new ConcurrentHashMap<>();

    /** Sets the fault for a method, which is named as in {@code LogStore.sync}. */
    void inject(String method, Runnable fault) {
        faults.put(method, fault);
    }

    boolean hasRunAllFaults() {
        return faults.isEmpty();
    }

    void onCall(String method) {
        Runnable fault = faults.remove(method);
        if (fault != null) {
            fault.run();
        }
    }

    /** Wraps {@code target}, and the objects that it opens. */
    <T> T wrap(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = type.getSimpleName() + "." + method.getName();
                    try {
                        if (name.endsWith(".close")) {
                            method.invoke(target);
                            open.remove(target);
                            onCall(name);
                            return null;
                        }
                        onCall(name);
                        Object result = method.invoke(target, arguments);
                        if (name.contains(".open")
                                && method.getReturnType().isInterface()
                                && !Arrays.toString(arguments).contains(OfflineGroups.directoryOf(HEALTHY_GROUP))) {
                            open.add(result);
                            return wrap(method.getReturnType(), result);
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Returns a state machine without state. Unlike a proxy, it does not wrap undeclared exceptions. */
    StateMachine<Long> newStateMachine() {
        return new StateMachine<>() {
            @Override
            public Long apply(Command command) {
                onCall("StateMachine.apply");
                return 0L;
            }

            @Override
            public boolean isNonBlocking() {
                onCall("StateMachine.isNonBlocking");
                return false;
            }

            @Override
            public boolean allowsConcurrentReads() {
                onCall("StateMachine.allowsConcurrentReads");
                return false;
            }

            @Override
            public long durableIndex() {
                onCall("StateMachine.durableIndex");
                return 0;
            }

            @Override
            public void close() {
                onCall("StateMachine.close");
            }

            @Override
            public void restore(InputStream snapshot, long index) {
                onCall("StateMachine.restore");
            }

            @Override
            public Snapshot snapshot() {
                onCall("StateMachine.snapshot");
                return new Snapshot() {
                    @Override
                    public void writeTo(OutputStream out) {
                        onCall("Snapshot.writeTo");
                    }

                    @Override
                    public void close() {
                        onCall("Snapshot.close");
                    }
                };
            }
        };
    }

    @SuppressWarnings("unchecked") // Throws a checked exception without declaring it, as Kotlin code does.
    static <E extends Throwable> void throwUndeclared(Throwable failure) throws E {
        throw (E) failure;
    }
}
