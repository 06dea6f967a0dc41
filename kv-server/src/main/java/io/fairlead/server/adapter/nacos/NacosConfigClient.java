package io.fairlead.server.adapter.nacos;

import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigClient;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.netty.util.NetUtil;
import java.util.Optional;
import java.util.Set;

/**
 * The identity of a Nacos client, as matched against beta and tag releases.
 *
 * @param claimedHost the address that the client reports, which counts only if a trusted proxy hides it; empty if none
 * @param tag empty for none
 */
record NacosConfigClient(Caller caller, String claimedHost, String tag) {
    ConfigClient client() {
        Set<String> labels = tag.isEmpty() ? Set.of() : Set.of(tag);
        boolean isClaimed = caller.isProxy()
                && (NetUtil.isValidIpV4Address(claimedHost) || NetUtil.isValidIpV6Address(claimedHost));
        return isClaimed ? new ConfigClient(claimedHost, claimedHost, labels) : ConfigClient.of(caller, "", labels);
    }

    Optional<DocumentVersion> selectVersion(DocumentSnapshot found) {
        return found.isPublished() ? Optional.of(found.forClient(client())) : Optional.empty();
    }

    boolean hasTagOf(DocumentVersion version) {
        return version.rule() != null && version.rule().labels().contains(tag);
    }

    boolean isBeta(DocumentVersion version) {
        return version.rule() != null && !hasTagOf(version);
    }
}
