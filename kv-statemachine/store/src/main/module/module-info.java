/** The descriptor of the shaded jar. It also requires what the relocated libraries need. */
module io.fairlead.store {
    exports io.fairlead.store;

    requires java.logging;
    requires jdk.jfr;
    requires jdk.unsupported;
    requires org.slf4j;
    requires rocksdbjni;
    requires static org.jspecify;

    // Netty reads PEM files with Bouncy Castle if the application has it.
    requires static org.bouncycastle.pkix;
    requires static org.bouncycastle.provider;
}
