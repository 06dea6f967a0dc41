package io.fairlead.cli.kvctl.bridge.connector;

/** The name {@code GROUP/DOCUMENT} by which the bridge knows a document. A slash in the group is escaped. */
record DocumentName(String group, String document) {
    static DocumentName parse(String text) {
        int slash = text.indexOf('/');
        return new DocumentName(
                text.substring(0, slash).replace("%2F", "/").replace("%25", "%"), text.substring(slash + 1));
    }

    String text() {
        return group.replace("%", "%25").replace("/", "%2F") + "/" + document;
    }
}
