package io.fairlead.client;

/**
 * The version of a configuration document that this client gets.
 *
 * @param name the document's name
 * @param version the version number
 * @param type the format, such as {@code yaml}, {@code properties}, {@code json} or {@code text}
 * @param isCanary whether this version is a canary release that selects this client
 * @param md5 the digest of the content
 * @param content the text as it was published
 */
public record Document(Name name, long version, String type, boolean isCanary, String md5, String content) {
    /** Leaves out the content, which can contain secrets. */
    @Override
    public String toString() {
        return "version " + version + " of document " + name;
    }
}
