package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.UpdateQueues;
import io.fairlead.server.service.configcenter.ChangeResult;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.Document;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.configcenter.EditRequest;
import io.fairlead.server.service.configcenter.GrayRule;
import io.fairlead.server.service.environment.NacosTypes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Applies Nacos semantics to the config center, for both HTTP and gRPC clients. */
record NacosConfigService(ConfigCenter center, UpdateQueues<DocumentId> queues) {
    NacosConfigService(ConfigCenter center) {
        this(center, new UpdateQueues<>());
    }

    /** A publish request. All fields except the content may be empty. */
    record Publication(
            String content, String type, String casMd5, String betaIps, String tag, Map<String, String> details) {}

    /** The fields of {@link DocumentDetails}, by the names of Nacos' parameters. Version 2 of its API renamed one. */
    private static final Map<String, String> DETAILS = Map.of(
            "desc", DocumentDetails.DESCRIPTION,
            "config_tags", DocumentDetails.TAGS,
            "configTags", DocumentDetails.TAGS,
            "appName", DocumentDetails.APPLICATION,
            "use", "use",
            "effect", "effect",
            "schema", "schema");

    /** The details that a request changes. {@code parameters} returns null for one that it does not have. */
    static Map<String, String> details(Function<String, @Nullable String> parameters) {
        Map<String, String> details = new HashMap<>();
        DETAILS.forEach((name, field) -> {
            String value = parameters.apply(name);
            if (value != null) {
                details.put(field, value);
            }
        });
        return details;
    }

    /** Returns the version for a client; with {@code needsTag}, only a gray release for its tag. */
    CompletionStage<Optional<DocumentVersion>> read(NacosConfigClient reader, DocumentId id, boolean needsTag) {
        return center.read(reader.caller(), id).thenApply(found -> {
            Optional<DocumentVersion> version =
                    reader.selectVersion(found).filter(one -> !needsTag || reader.hasTagOf(one));
            version.ifPresent(one -> center.versionTracker().recordRead(id, reader.client(), one.number()));
            return version;
        });
    }

    CompletionStage<ChangeResult> publish(Caller caller, DocumentId id, Publication publication) {
        if (publication.content.isBlank()) {
            throw new IllegalArgumentException("content is blank");
        }
        NacosLimits.METADATA.check(publication.betaIps.length());
        center.checkLength(publication.content);
        return center.authorizeEdits(caller, List.of(id))
                .thenApply(any ->
                        DocumentDraft.unchecked(NacosTypes.storedType(id, publication.type), publication.content))
                .thenCompose(draft -> update(id, () -> publishOnce(caller, id, publication, draft)));
    }

    /** Changes the details of a published document and keeps its content. */
    CompletionStage<ChangeResult> describe(Caller caller, DocumentId id, Map<String, String> details) {
        return center.authorizeEdits(caller, List.of(id))
                .thenCompose(allowed -> update(
                        id,
                        () -> center.read(caller, id).thenCompose(found -> {
                            if (!found.isPublished()) {
                                throw NacosError.NOT_FOUND.failure("Config not exist, please publish Config first.");
                            }
                            DocumentVersion current = found.requireDocument().current();
                            return center.publish(
                                    new EditRequest(caller, id, "", OptionalLong.of(current.number()))
                                            .withDetails(details),
                                    DocumentDraft.unchecked(current.type(), current.content()));
                        })));
    }

    /** Retries a change after a conflict: in Nacos the last write wins, unless it names the content it replaces. */
    private <T> CompletionStage<T> update(DocumentId id, Supplier<CompletionStage<T>> change) {
        return queues.run(
                id,
                () -> OptimisticUpdate.run(
                        id.name(),
                        attempt -> change.get()
                                .thenApply(Optional::of)
                                .exceptionallyCompose(failure -> hasReason(failure, ConfigException.Reason.CONFLICT)
                                        ? completedFuture(Optional.empty())
                                        : failedFuture(failure))));
    }

    private CompletionStage<ChangeResult> publishOnce(
            Caller caller, DocumentId id, Publication publication, DocumentDraft draft) {
        return center.read(caller, id).thenCompose(found -> {
            boolean isGray = !publication.betaIps.isBlank() || !publication.tag.isBlank();
            EditRequest edit = new EditRequest(caller, id, "", expectedVersion(found, isGray, publication.casMd5));

            return isGray
                    ? center.releaseGray(
                            edit, draft, new GrayRule(splitList(publication.tag), splitList(publication.betaIps), 0))
                    : center.publish(
                            edit.withDetails(NacosTypes.withDeclaredType(publication.details, publication.type)),
                            draft);
        });
    }

    /** Rejects a publication whose content could never be decrypted, or would reach more clients than intended. */
    static void rejectUnsupported(UnaryOperator<String> parameters) {
        if (!parameters.apply("encryptedDataKey").isEmpty()) {
            throw new IllegalArgumentException(
                    "encryptedDataKey is not supported; publish without the encryption plugin");
        }
        for (String name : List.of("grayName", "grayRuleExp", "grayMatchRuleExp")) {
            if (!parameters.apply(name).isEmpty()) {
                throw new IllegalArgumentException(name + " is not supported; select the clients with betaIps or tag");
            }
        }
    }

    private static List<String> splitList(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Converts the client's digest to an expected version. A missing document is created, by one client only. */
    private static OptionalLong expectedVersion(DocumentSnapshot found, boolean isGray, String md5) {
        if (md5.isEmpty()) {
            return OptionalLong.empty();
        }
        Optional<DocumentVersion> present =
                Optional.ofNullable(found.document()).map(document -> isGray ? document.gray() : document.current());
        if (present.isPresent() && !present.get().md5().equals(md5)) {
            throw new WebException(500, "Cas publish fail, server md5 may have changed.");
        }
        return OptionalLong.of(present.map(DocumentVersion::number).orElse(0L));
    }

    /** Removes a document, or only its gray release for a tag. A missing one is not an error. */
    CompletionStage<Boolean> remove(Caller caller, DocumentId id, String tag) {
        if (tag.isEmpty()) {
            return center.authorizeEdits(caller, List.of(id))
                    .thenCompose(allowed -> update(
                            id,
                            () -> ignoreNotFound(
                                    center.delete(new EditRequest(caller, id, "", OptionalLong.empty())))));
        }
        return withdrawGray(caller, id, new NacosConfigClient(caller, "", tag)::hasTagOf);
    }

    CompletionStage<Optional<DocumentVersion>> readGray(Caller caller, DocumentId id) {
        return center.read(caller, id)
                .thenApply(found -> Optional.ofNullable(found.document()).flatMap(Document::grayRelease));
    }

    CompletionStage<Boolean> withdrawGray(Caller caller, DocumentId id, Predicate<DocumentVersion> filter) {
        return center.authorizeEdits(caller, List.of(id))
                .thenCompose(allowed -> update(
                        id,
                        () -> readGray(caller, id)
                                .thenCompose(gray -> gray.filter(filter)
                                        .map(release -> ignoreNotFound(center.withdrawGray(
                                                new EditRequest(caller, id, "", OptionalLong.of(release.number())))))
                                        .orElseGet(() -> completedFuture(false)))));
    }

    private static CompletionStage<Boolean> ignoreNotFound(CompletionStage<ChangeResult> change) {
        return change.thenApply(any -> true)
                .exceptionallyCompose(failure -> hasReason(failure, ConfigException.Reason.NOT_FOUND)
                        ? completedFuture(false)
                        : failedFuture(failure));
    }

    private static boolean hasReason(Throwable failure, ConfigException.Reason reason) {
        return Failures.unwrap(failure) instanceof ConfigException known && known.reason() == reason;
    }
}
