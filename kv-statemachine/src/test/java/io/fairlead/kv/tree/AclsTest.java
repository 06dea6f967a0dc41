package io.fairlead.kv.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclsTest {
    private static Znode znodeWithAcl(String scheme, String id) {
        return Znode.newBuilder()
                .addAcl(Acls.newIdentity(scheme, id).toBuilder().setPermissions(31))
                .build();
    }

    private static void applyZnodeOp(int level, TreeOp.Type type, String path, Znode node, ZnodeAcl... identities) {
        TreeEdit.StoreReader empty = new TreeEdit.StoreReader() {
            @Override
            public byte @Nullable [] get(String key) {
                return null;
            }

            @Override
            public int featureLevel() {
                return level;
            }
        };
        TreeRequest request =
                TreeRequest.newBuilder().addAllIdentities(List.of(identities)).build();
        new TreeEdit(empty, 2, request, false)
                .apply(TreeOp.newBuilder()
                        .setType(type)
                        .setPath(path)
                        .setVersion(-1)
                        .setNode(node)
                        .build());
    }

    @ParameterizedTest
    @CsvSource({
        "::1, 0:0:0:0:0:0:0:1, true",
        "::1, 0:0:0:0:0:0:0:2, false",
        "2001:DB8::/33, 2001:db8:7fff:0:0:0:0:9, true",
        "2001:db8::/33, 2001:db8:8000:0:0:0:0:9, false",
        "::/0, 127.0.0.1, false",
        "0.0.0.0/0, ::1, false",
        "10.0.0.0/9, 10.127.0.1, true",
        "10.0.0.0/9, 10.128.0.1, false"
    })
    void ip_acl_matches_addresses_in_its_cidr_range(String entry, String client, boolean isAllowed) {
        assertThat(Acls.allows(znodeWithAcl("ip", entry), Acls.READ, List.of(Acls.newIdentity("ip", client))))
                .isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({"sasl, ann", "x509, CN=ann", "ip, ::1"})
    void sasl_x509_and_ipv6_acls_require_the_zookeeper_security_feature_level(String scheme, String id) {
        applyZnodeOp(FeatureLevel.ZOOKEEPER_SECURITY, TreeOp.Type.CREATE, "/a", znodeWithAcl(scheme, id));
        assertThatThrownBy(() -> applyZnodeOp(FeatureLevel.INITIAL, TreeOp.Type.CREATE, "/a", znodeWithAcl(scheme, id)))
                .hasMessage("INVALID_ACL");
    }

    @Test
    void only_root_writes_the_config_node_once_the_feature_level_allows_it() {
        Znode empty = TreePaths.UNWRITTEN;
        applyZnodeOp(FeatureLevel.INITIAL, TreeOp.Type.SET_DATA, TreePaths.CONFIG, empty);
        applyZnodeOp(FeatureLevel.ZOOKEEPER_SECURITY, TreeOp.Type.SET_DATA, TreePaths.CONFIG, empty, Acls.ROOT);
        assertThatThrownBy(() ->
                        applyZnodeOp(FeatureLevel.ZOOKEEPER_SECURITY, TreeOp.Type.SET_DATA, TreePaths.CONFIG, empty))
                .hasMessage("NO_AUTH");
    }
}
