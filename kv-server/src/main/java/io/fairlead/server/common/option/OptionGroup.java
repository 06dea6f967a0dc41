package io.fairlead.server.common.option;

/** The sections of {@code --help} and of the flag reference, in the order in which they are printed. */
public enum OptionGroup {
    MEMBER("Member and listen addresses"),
    BOOTSTRAP("Bootstrapping a cluster"),
    CLUSTER("Elections and membership"),
    CLIENTS("Client requests and connections"),
    ADAPTERS("Protocol adapters and console"),
    REGISTRY("Service registry"),
    STORAGE("Storage quota and compaction"),
    CORRUPTION("Corruption checks"),
    BACKUPS("Scheduled backups"),
    AUTHENTICATION("Authentication"),
    SINGLE_SIGN_ON("Single sign-on (OpenID Connect)"),
    AUDIT("Audit log"),
    CLIENT_TLS("TLS for clients"),
    PEER_TLS("TLS between members"),
    TLS("TLS versions, cipher suites and self-signed certificates"),
    LOGGING("Logging"),
    TRACING("Distributed tracing"),
    /** Options of etcd that are ignored or rejected. They are listed by their {@link SupportLevel} instead. */
    UNSUPPORTED("Unsupported etcd options");

    private final String heading;

    OptionGroup(String heading) {
        this.heading = heading;
    }

    /** The heading of the section. */
    public String heading() {
        return heading;
    }
}
