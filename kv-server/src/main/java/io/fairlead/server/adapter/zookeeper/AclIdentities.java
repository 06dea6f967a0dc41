package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.Feature;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.Acls;
import io.fairlead.server.limits.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;

/** What ACL entries can name of a connection: its address, certificate, SASL user and digests. */
final class AclIdentities {
    private static final int IDENTITY_OVERHEAD_BYTES = 192;
    private static final int MAX_NAME_LENGTH = 8192;

    private final String address;
    private final MemoryBudget.Account memory;
    private final List<ZnodeAcl> identities = new ArrayList<>();
    private boolean hasCertificate;

    AclIdentities(String address, MemoryBudget budget) {
        this.address = address;
        memory = budget.open(MemoryBudget.Use.SUBSCRIPTIONS);
        identities.add(ofAddress(address));
    }

    /** Returns the identity of {@code HOST:PORT}. An IPv6 host is in brackets and may have a zone. */
    static ZnodeAcl ofAddress(String address) {
        return Acls.newIdentity("ip", address.replaceAll("^\\[|(%.*)?]?:\\d+$", ""));
    }

    /** The length is bounded because the JDK's parser runs on the event loop. */
    static boolean isDistinguishedName(String text) {
        if (text.length() > MAX_NAME_LENGTH) {
            return false;
        }
        try {
            var unused = new X500Principal(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Adds the subject of a verified client certificate, in the form of RFC 2253, as ZooKeeper does. */
    void addCertificateOf(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            hasCertificate = tls != null
                    && identities.add(Acls.newIdentity(
                            "x509", tls.engine().getSession().getPeerPrincipal().getName()));
        } catch (SSLPeerUnverifiedException e) {
            hasCertificate = false;
        }
    }

    boolean hasCertificate() {
        return hasCertificate;
    }

    /** Returns false if there are too many. Throws if there is no memory. */
    boolean add(ZnodeAcl identity) {
        if (identities.contains(identity)) {
            return true;
        }
        int added = identities.size() - (hasCertificate ? 2 : 1);
        if (added + 1 == ZooKeeperLimits.IDENTITIES.max()) {
            RefusalLog.exceeded(ZooKeeperLimits.IDENTITIES, address);
            return false;
        }
        if (added > 0) { // The first one is free, so that other clients cannot prevent a login.
            memory.reserve(IDENTITY_OVERHEAD_BYTES + 2L * identity.getId().length());
        }
        return identities.add(identity);
    }

    /** Members of the previous release would reject an {@code auth} entry that stands for a scheme that they lack. */
    List<ZnodeAcl> usableAt(int featureLevel) {
        return Feature.ZOOKEEPER_SECURITY.isAvailableAt(featureLevel)
                ? identities
                : identities.stream()
                        .filter(who ->
                                who.getScheme().equals("ip") || who.getScheme().equals("digest"))
                        .toList();
    }

    /** Releases the memory. */
    void close() {
        memory.close();
    }
}
