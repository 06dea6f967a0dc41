package io.fairlead.server.service.review;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.util.ArrayList;
import java.util.List;

/**
 * The approve grants as they apply to one user. Any writer approves for a document that none of them covers.
 *
 * @param all the keys of the approve grants of all roles
 * @param held those of the user's roles
 */
public record ApproveGrants(List<KeyRange> all, List<KeyRange> held) {
    static ApproveGrants of(Accounts accounts, List<String> roles) {
        List<KeyRange> all = new ArrayList<>();
        List<KeyRange> held = new ArrayList<>();
        for (Role role : accounts.roles()) {
            for (Permission permission : role.getKeyPermissionList()) {
                if (permission.getApprove()) {
                    KeyRange keys = KeyRange.of(
                            permission.getKey().toByteArray(),
                            permission.getRangeEnd().toByteArray());
                    all.add(keys);
                    if (roles.contains(role.getName().toStringUtf8())) {
                        held.add(keys);
                    }
                }
            }
        }
        return new ApproveGrants(all, held);
    }

    boolean allow(DocumentId document) {
        KeyRange key = DocumentScope.of(document).range();
        return held.stream().anyMatch(key::overlaps) || all.stream().noneMatch(key::overlaps);
    }
}
