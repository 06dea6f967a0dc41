package io.fairlead.server.service.configcenter;

import io.fairlead.server.service.configcenter.DocumentVersion.Action;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of a document as read before an edit. Builds the changes that are based on that state.
 *
 * @param id the document
 * @param document the published document; null if there is none
 * @param storeState the state of the document and its history in the store
 * @param author the author of the edit
 * @param expectedVersion the version that the author expects to replace, see {@link EditRequest}
 * @param detailChanges the details that a publication changes
 * @param otherVersion see {@link EditRequest}
 * @param storesBase whether the cluster records the base of a gray release
 */
record EditContext(
        DocumentId id,
        @Nullable Document document,
        StoreState storeState,
        Author author,
        OptionalLong expectedVersion,
        Map<String, String> detailChanges,
        OptionalLong otherVersion,
        boolean storesBase) {
    /**
     * The state of a document's keys in the store.
     *
     * @param modRevision the revision at which its key was last written; 0 if the key does not exist
     * @param highestVersion the highest version number that may have been used; 0 if none was
     * @param obsoleteVersions the versions to delete from the history when the next one is added
     */
    record StoreState(long modRevision, long highestVersion, List<Long> obsoleteVersions) {}

    ConfigChange publish(ContentType type, String content) {
        checkExpectedVersion(document == null ? 0 : document.current().number());
        checkKnownGray();
        DocumentDetails details = detailsFor(type);
        if (document != null
                && document.current().contentEquals(type, content)
                && document.current().details().equals(details)) {
            return changeTo(document.current(), document);
        }
        DocumentVersion version = withDefaultComment(overwriteNotice(content))
                .nextVersion(Action.PUBLISHED, type, content, null)
                .withDetails(details);
        return changeTo(version, new Document(version, document == null ? null : document.gray()));
    }

    /** Nacos clients promote by publishing the canary's text. That cannot be refused, so the history records the risk. */
    private String overwriteNotice(String content) {
        DocumentVersion gray = document == null ? null : document.gray();
        return gray != null
                        && gray.number() < requireDocument().current().number()
                        && gray.content().equals(content)
                ? "replaced version " + requireDocument().current().number() + " with the older canary version "
                        + gray.number() + ", without a merge"
                : "";
    }

    ConfigChange releaseGray(ContentType type, String content, GrayRule rule) {
        if (!detailChanges.isEmpty()) {
            throw ConfigException.invalid("a canary (gray) release cannot change "
                    + new TreeSet<>(detailChanges.keySet()) + "; set that when you publish to all clients");
        }
        rule.checkLimits();
        checkExpectedVersion(requireDocument().grayNumber());
        checkBase();
        DocumentVersion current = requireDocument().current();
        DocumentVersion released = requireDocument().gray();
        // A replacement includes later publications only if its author says so.
        long base = released == null || otherVersion.isPresent() ? current.number() : baseOf(released);
        if (released != null
                && released.contentEquals(type, content)
                && rule.isSameAs(released.rule())
                && base == baseOf(released)) {
            return changeTo(released, document);
        }
        DocumentVersion version = nextVersion(Action.GRAY, type, content, rule).withBase(storesBase ? base : 0);
        return changeTo(version, new Document(current, version));
    }

    /** If only the history has the base, returns the gray release itself, which {@link DocumentMerger} resolves. */
    private long baseOf(DocumentVersion gray) {
        return gray.base() > 0
                ? gray.base()
                : Math.min(gray.number(), requireDocument().current().number());
    }

    /** Ends the gray release and publishes {@code merged}, which must include the current version. */
    ConfigChange promoteGray(DocumentDraft merged) {
        DocumentVersion gray = requireGray();
        checkExpectedVersion(gray.number());
        checkBase();
        String comment = "promoted version " + gray.number()
                + (gray.content().equals(merged.content())
                        ? ""
                        : ", merged with version " + requireDocument().current().number());
        DocumentVersion version = withDefaultComment(comment)
                .nextVersion(Action.PUBLISHED, merged.type(), merged.content(), null)
                .withDetails(detailsFor(merged.type()));
        return changeTo(version, new Document(version, null));
    }

    ConfigChange withdrawGray() {
        checkExpectedVersion(requireGray().number());
        checkBase();
        return changeTo(
                nextVersion(Action.WITHDRAWN, requireGray().type(), "", null),
                new Document(requireDocument().current(), null));
    }

    ConfigChange delete() {
        if (document == null && storeState.modRevision != 0) { // The record is malformed.
            checkExpectedVersion(0);
            return changeTo(nextVersion(Action.DELETED, ContentType.TEXT, "", null), null);
        }
        checkExpectedVersion(requireDocument().current().number());
        checkKnownGray();
        return changeTo(nextVersion(Action.DELETED, requireDocument().current().type(), "", null), null);
    }

    /** Returns a copy that uses the given comment if the author supplied none. */
    EditContext withDefaultComment(String comment) {
        return new EditContext(
                id,
                document,
                storeState,
                author.withDefaultComment(comment),
                expectedVersion,
                detailChanges,
                otherVersion,
                storesBase);
    }

    /** Returns a copy that gives a deleted document the details of an earlier version. A published one keeps its own. */
    EditContext withDetailsIfDeleted(DocumentVersion earlier) {
        Map<String, String> changes =
                document == null ? earlier.details().with(detailChanges).fields() : detailChanges;
        return new EditContext(id, document, storeState, author, expectedVersion, changes, otherVersion, storesBase);
    }

    private DocumentDetails detailsFor(ContentType type) {
        DocumentDetails kept =
                document == null ? DocumentDetails.NONE : document.current().details();
        if (document != null && document.current().type() != type) {
            kept = kept.with(Map.of(DocumentDetails.DECLARED_TYPE, ""));
        }
        return kept.with(detailChanges);
    }

    private void checkExpectedVersion(long actualVersion) {
        if (expectedVersion.orElse(actualVersion) != actualVersion) {
            throw ConfigException.conflict(id, actualVersion);
        }
    }

    private void checkBase() {
        long actual = requireDocument().current().number();
        if (otherVersion.orElse(actual) != actual) {
            throw ConfigException.conflict(id, actual);
        }
    }

    private void checkKnownGray() {
        long actual = document == null ? 0 : document.grayNumber();
        if (otherVersion.orElse(actual) != actual) {
            throw ConfigException.conflict("version conflict: the canary release of " + id.name()
                    + (actual == 0 ? " has ended" : " is now at version " + actual)
                    + "; review it, then repeat your change");
        }
    }

    private ConfigChange changeTo(DocumentVersion version, @Nullable Document after) {
        return new ConfigChange(this, version, after);
    }

    private DocumentVersion nextVersion(Action action, ContentType type, String content, @Nullable GrayRule rule) {
        return DocumentVersion.of(storeState.highestVersion + 1, action, author, type, content, rule);
    }

    private Document requireDocument() {
        if (document == null) {
            throw ConfigException.notFound(id);
        }
        return document;
    }

    private DocumentVersion requireGray() {
        return requireDocument().grayRelease().orElseThrow(() -> ConfigException.noCanary(id));
    }
}
