package io.fairlead.server.service.review;

import static java.util.Objects.requireNonNullElse;

import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.Document;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentMerger;
import io.fairlead.server.service.configcenter.GrayRule;
import io.fairlead.server.service.configcenter.ProposedChange;
import io.fairlead.server.service.release.ReleaseService;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns what an author sends into changes that have a base version, a checked syntax and an effect. */
public final class ChangeResolver {
    private final ConfigCenter center;
    private final ReleaseService releases;

    /** A {@link ProposedChange} as its author sends it. Absent versions and an absent type are those of the document. */
    public record Input(
            DocumentId id,
            ProposedChange.Action action,
            OptionalLong base,
            OptionalLong canary,
            @Nullable ContentType type,
            @Nullable String content,
            Map<String, String> details,
            @Nullable GrayRule rule,
            boolean validates) {
        /** Returns whether this is a stored change that its client sends back as it has read it. */
        boolean repeats(ProposedChange stored) {
            ProposedChange.Target target = stored.target();
            return action == target.action()
                    && base.equals(OptionalLong.of(target.base()))
                    && canary.orElse(action == ProposedChange.Action.PUBLISH ? 0 : -1) == target.canary()
                    && (action == ProposedChange.Action.DELETE
                            || (stored.content().equals(content) && type == stored.type()))
                    && Objects.equals(rule, stored.rule())
                    && withoutEmptyType(details).equals(withoutEmptyType(stored.details()));
        }

        private static Map<String, String> withoutEmptyType(Map<String, String> details) {
            Map<String, String> stated = new HashMap<>(details);
            stated.remove(DocumentDetails.DECLARED_TYPE, "");
            return stated;
        }
    }

    ChangeResolver(ConfigCenter center, ReleaseService releases) {
        this.center = center;
        this.releases = releases;
    }

    /**
     * Passes the changes to {@code action}, without those that would change nothing.
     *
     * @param stored the changes before an edit. Those that it repeats stay even if they are stale, so that conflicts can be
     *     resolved one at a time
     */
    <T> CompletionStage<T> resolve(
            Caller caller,
            List<Input> inputs,
            List<ProposedChange> stored,
            Function<List<ProposedChange>, CompletionStage<T>> action) {
        Set<DocumentId> seen = new HashSet<>();
        for (Input input : inputs) {
            if (!seen.add(input.id)) {
                throw ConfigException.invalid("'changes' names " + input.id.path() + " twice");
            }
        }
        Map<DocumentId, ProposedChange> before = new HashMap<>();
        stored.forEach(change -> before.put(change.target().id(), change));
        return withEffective(
                inputs,
                input -> {
                    ProposedChange old = before.get(input.id);
                    return old != null && input.repeats(old)
                            ? CompletableFuture.completedFuture(Optional.of(old))
                            : resolveOne(caller, input).thenCompose(change -> ifEffective(caller, change));
                },
                action);
    }

    /** Like {@link #resolve}, for stored changes that are merged with the publications since their base. */
    <T> CompletionStage<T> rebase(
            Caller caller, List<ProposedChange> changes, Function<List<ProposedChange>, CompletionStage<T>> action) {
        return withEffective(
                changes,
                change -> rebaseOne(caller, change).thenCompose(merged -> ifEffective(caller, merged)),
                action);
    }

    private CompletionStage<Optional<ProposedChange>> ifEffective(Caller caller, ProposedChange change) {
        return center.prepare(caller, "", change)
                .thenApply(prepared -> Optional.of(change).filter(any -> !prepared.isUnchanged()));
    }

    private <U, T> CompletionStage<T> withEffective(
            List<U> parts,
            Function<U, CompletionStage<Optional<ProposedChange>>> resolve,
            Function<List<ProposedChange>, CompletionStage<T>> action) {
        // One at a time, because the pool that parses large texts rejects a burst.
        return releases.mapWithinBudget(
                parts,
                1,
                resolve,
                change -> change.map(ProposedChange::heapBytes).orElse(0L),
                all -> {
                    List<ProposedChange> changes =
                            all.stream().flatMap(Optional::stream).toList();
                    if (changes.isEmpty()) {
                        throw ConfigException.invalid(
                                "the change request changes nothing: 'changes' is empty or equals what is published");
                    }
                    return action.apply(changes);
                });
    }

    private CompletionStage<ProposedChange> resolveOne(Caller caller, Input input) {
        if (input.content == null && input.action == ProposedChange.Action.PROMOTE) {
            return center.merger()
                    .promotion(caller, input.id)
                    .thenApply(merged -> build(input, merged.document(), requireClean(input.id, merged)));
        }
        if (input.content == null && input.action != ProposedChange.Action.DELETE) {
            throw ConfigException.invalid("'content' is missing for " + input.id.path());
        }
        String content = requireNonNullElse(input.content, "");
        return center.read(caller, input.id)
                .thenCompose(now -> CostlyWork.run(content.length(), () -> {
                    ContentType type = now.isPublished()
                            ? now.requireDocument().current().type()
                            : ContentType.fromDocumentName(input.id.name());
                    return build(input, now.document(), DocumentDraft.unchecked(type, content));
                }));
    }

    private ProposedChange build(Input input, @Nullable Document document, DocumentDraft draft) {
        ProposedChange.Target target = ProposedChange.Target.of(input.id, input.action, document);
        long canary = document == null ? 0 : document.grayNumber();
        if (input.base.orElse(target.base()) != target.base() || input.canary.orElse(canary) != canary) {
            throw ConfigException.conflict("version conflict: " + input.id.path() + " is now at version "
                    + target.base() + (canary == 0 ? "" : ", and its canary release at version " + canary)
                    + "; merge your change with that first");
        }
        ContentType type = requireNonNullElse(input.type, draft.type());
        center.checkLength(draft.content());
        if (input.validates && input.content != null) {
            try {
                center.validate(type, draft.content());
            } catch (ConfigException e) {
                throw ConfigException.invalid(input.id.path() + ": " + e.getMessage());
            }
        }
        return new ProposedChange(
                target,
                type,
                draft.content(),
                document == null ? "" : document.current().content(),
                input.details,
                input.rule);
    }

    private CompletionStage<ProposedChange> rebaseOne(Caller caller, ProposedChange change) {
        ProposedChange.Target old = change.target();
        DocumentDraft draft = DocumentDraft.unchecked(change.type(), change.content());
        return center.merger().merge(caller, old.id(), old.base(), draft, false).thenApply(merged -> {
            if (old.matches(merged.document())) {
                return change;
            }
            if (old.action() == ProposedChange.Action.DELETE) {
                throw ConfigException.conflict("cannot merge " + old.id().path()
                        + ": it has changed since its deletion was requested; edit the change request");
            }
            if (old.action() != ProposedChange.Action.PUBLISH && old.canary() != merged.canaryVersion()) {
                throw ConfigException.conflict("cannot merge " + old.id().path()
                        + ": its canary release has changed; edit the change request");
            }
            Input input = new Input(
                    old.id(),
                    old.action(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    null,
                    null,
                    change.details(),
                    change.rule(),
                    false);
            return build(input, merged.document(), requireClean(old.id(), merged));
        });
    }

    private static DocumentDraft requireClean(DocumentId id, DocumentMerger.Result merged) {
        if (!merged.isClean()) {
            throw ConfigException.conflict("cannot merge " + id.path() + ": " + merged.problem()
                    + "; put the resolved text into the change request");
        }
        return merged.draft();
    }
}
