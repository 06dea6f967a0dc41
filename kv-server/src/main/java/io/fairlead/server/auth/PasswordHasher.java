package io.fairlead.server.auth;

import com.google.protobuf.ByteString;
import io.fairlead.server.common.DaemonThreads;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.common.Internal;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.Limit;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and verifies passwords with bcrypt. Each operation takes tens of milliseconds of CPU by design, so it runs on
 * a small dedicated pool that serves request sources round-robin.
 *
 * <p>A verified password is cached in memory as a keyed hash. When many clients re-authenticate with the same password,
 * they wait for bcrypt only once.
 *
 * <p><b>Threads:</b> any.
 */
public final class PasswordHasher {
    /** bcrypt ignores all bytes after this length. */
    public static final int MAX_BYTES = 72;

    private static final int MAX_CACHE_SIZE = 10_000;
    private static final long IDLE_SECONDS = 30;
    private static final int SALT_BYTES = 16;

    private final int cost;
    private final SecureRandom random = new SecureRandom();
    private final byte[] key = new byte[32];
    private final Map<ByteString, byte[]> verifiedCache = new ConcurrentHashMap<>();
    private final Executor executor;

    /** The pending tasks by source; the first source is served next. Guarded by itself. */
    private final Map<String, Queue<Runnable>> queuesBySource = new LinkedHashMap<>();

    private int queuedTasks; // guarded by queuesBySource

    /** Creates a hasher that uses 2 to the power of {@code cost} bcrypt rounds. */
    public PasswordHasher(int cost) {
        this.cost = cost;
        random.nextBytes(key);
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        this.executor = DaemonThreads.pool("passwords", count, IDLE_SECONDS, Integer.MAX_VALUE);
    }

    /**
     * Hashes a password.
     *
     * @param source the source of the request
     * @param isCancelled whether the request has been cancelled
     * @return a stage that fails with a {@link RejectedExecutionException} if the queue is full or the request was
     *     cancelled
     */
    public CompletionStage<ByteString> hashPassword(String source, BooleanSupplier isCancelled, String password) {
        return submitFairly(source, isCancelled, () -> {
            byte[] salt = new byte[SALT_BYTES];
            random.nextBytes(salt);
            return ByteString.copyFromUtf8(hash(password, salt, cost));
        });
    }

    /** Hashes a password on the calling thread, with a salt of 16 bytes. */
    @Internal
    public static String hash(String password, byte[] salt, int cost) {
        return OpenBSDBCrypt.generate("2a", bytes(password), salt, cost);
    }

    /**
     * Verifies a password against a bcrypt hash.
     *
     * @param source the source of the request
     * @param bcryptHash the hash; empty if there is none, which takes as long to reject as a wrong password
     * @param isCancelled whether the request has been cancelled
     * @return a stage that fails with a {@link RejectedExecutionException} if the queue is full or the request was
     *     cancelled
     */
    public CompletionStage<Boolean> verify(
            String source, BooleanSupplier isCancelled, String password, ByteString bcryptHash) {
        byte[] hash = cacheDigest(password, bcryptHash);
        if (isVerified(bcryptHash, hash)) {
            return CompletableFuture.completedFuture(true);
        }
        return submitFairly(source, isCancelled, () -> {
            if (bcryptHash.isEmpty()) {
                OpenBSDBCrypt.generate("2a", bytes(password), new byte[SALT_BYTES], cost);
                return false;
            }
            // After a restart, many requests with the same password are queued before the first has been checked.
            boolean matches = isVerified(bcryptHash, hash) || verify(password, bcryptHash);
            if (matches) {
                if (verifiedCache.size() >= MAX_CACHE_SIZE) {
                    verifiedCache.clear();
                }
                verifiedCache.put(bcryptHash, hash);
            }
            return matches;
        });
    }

    private boolean isVerified(ByteString bcryptHash, byte[] digest) {
        byte[] cached = verifiedCache.get(bcryptHash);
        return cached != null && MessageDigest.isEqual(cached, digest);
    }

    private static boolean verify(String password, ByteString bcryptHash) {
        try {
            return OpenBSDBCrypt.checkPassword(bcryptHash.toStringUtf8(), bytes(password));
        } catch (RuntimeException e) {
            return false; // A hash supplied by a client may be malformed.
        }
    }

    private static byte[] bytes(String password) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_BYTES ? bytes : Arrays.copyOf(bytes, MAX_BYTES);
    }

    private byte[] cacheDigest(String password, ByteString bcryptHash) {
        Mac mac = Hashes.hmacSha256(key);
        mac.update(bcryptHash.asReadOnlyByteBuffer());
        return mac.doFinal(bytes(password));
    }

    private <T> CompletionStage<T> submitFairly(String source, BooleanSupplier isCancelled, Supplier<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        Runnable task = () -> {
            if (isCancelled.getAsBoolean()) {
                done.completeExceptionally(
                        new RejectedExecutionException("the password check was canceled by the caller"));
                return;
            }
            try {
                done.complete(work.get());
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
            }
        };
        synchronized (queuesBySource) {
            Limit reached = reachedLimit(queuesBySource.get(source));
            if (reached != null) {
                return CompletableFuture.failedFuture(new RejectedExecutionException(
                        reached.busy(reached.maxText()).getMessage()));
            }
            queuesBySource.computeIfAbsent(source, first -> new ArrayDeque<>()).add(CallerExecutor.inherit(task));
            queuedTasks++;
        }
        executor.execute(this::runNext);
        return done;
    }

    /** Half of the places are reserved for sources without a queue, so that a few sources cannot take all. */
    private @Nullable Limit reachedLimit(@Nullable Queue<Runnable> queue) {
        if (queuedTasks >= AuthLimits.PASSWORD_CHECKS.max() / (queue == null ? 1 : 2)) {
            return AuthLimits.PASSWORD_CHECKS;
        }
        return queue != null && queue.size() >= AuthLimits.HOST_PASSWORD_CHECKS.max()
                ? AuthLimits.HOST_PASSWORD_CHECKS
                : null;
    }

    private void runNext() {
        Runnable next;
        synchronized (queuesBySource) {
            Iterator<Map.Entry<String, Queue<Runnable>>> first =
                    queuesBySource.entrySet().iterator();
            Map.Entry<String, Queue<Runnable>> queue = first.next();
            String source = queue.getKey();
            Queue<Runnable> waiting = queue.getValue();
            first.remove();
            next = waiting.remove();
            queuedTasks--;
            if (!waiting.isEmpty()) {
                queuesBySource.put(source, waiting);
            }
        }
        next.run();
    }
}
