package io.fairlead.server.adapter.consul;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEdit;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs {@link CatalogChanges} for a client, and decides which record an ID stands for.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
record CatalogWriter(Registry registry) {
    /** Makes all changes or none. Requests with the same subject take turns if they collide. */
    CompletionStage<?> write(
            Caller caller, RegistryScope scope, String subject, Length length, Consumer<CatalogChanges> changes) {
        return registry.editor().run(caller, subject, length, edit -> {
            changes.accept(changesOf(edit, scope));
            return true;
        });
    }

    CatalogChanges changesOf(RegistryEdit edit, RegistryScope scope) {
        return new CatalogChanges(edit, scope, registry.memberNodes(), registry.hasNodes());
    }

    /**
     * The record that a caller means among those with one ID: one that it may write, or else one that it may read, so
     * that it gets a refusal. An ID that it may not read is unknown, but the attempt is audited.
     */
    Optional<Instance> choose(Caller caller, Rights rights, Stream<RegisteredInstance> candidates) {
        List<Instance> all = candidates
                .sorted(NodeScope.precedence(rights))
                .map(RegisteredInstance::instance)
                .toList();
        Optional<Instance> readable = all.stream()
                .filter(one -> rights.isRoot() || rights.mayRead(one.key().range()))
                .findFirst();
        if (readable.isEmpty() && !all.isEmpty()) {
            var unused = registry.authorizeWrite(caller, all.get(0).key());
        }
        return readable;
    }
}
