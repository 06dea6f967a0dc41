package io.fairlead.chaos.real;

import io.fairlead.server.auth.ApiTokens;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Configures the applications that use {@code fairlead-store} as clients of a cluster. */
final class ConnectedApplications {
    private static final String KEY_PREFIX = "chaos/";
    private static final String KEY_PREFIX_END = "chaos0";

    private ConnectedApplications() {}

    /** Creates applications that reach all members, through the network if there is one. Does not start them. */
    static List<Member> create(int count, Path directory, List<Member> members, @Nullable Network network)
            throws IOException {
        List<String> endpoints = new ArrayList<>();
        for (Member member : members) {
            endpoints.add(
                    network == null
                            ? member.clientUrl()
                            : member.urlForPort(network.startProxyFor(member, member.clientPort())));
        }
        Program program = Program.storeApplication()
                .withOptions("--endpoints=" + String.join(",", endpoints), "--key-prefix=" + KEY_PREFIX);
        List<Member> applications = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            Member application = new Member("c" + i, directory, program, Optional.empty());
            members.get(0).tls().ifPresent(tls -> application.addOption("--cacert=" + tls.certificate()));
            if (network != null) {
                network.addSender(application);
            }
            applications.add(application);
        }
        return applications;
    }

    /** Gives the applications an API token that can use only their key prefix. */
    static void grantToken(Cluster cluster) throws IOException, InterruptedException {
        String token = ApiTokens.generate();
        cluster.postUntilApplied("/v3/auth/role/add", "{\"name\":\"store\"}");
        cluster.postUntilApplied(
                "/v3/auth/role/grant",
                "{\"name\":\"store\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"%s\",\"range_end\":\"%s\"}}"
                        .formatted(base64(KEY_PREFIX), base64(KEY_PREFIX_END)));
        cluster.postUntilApplied(
                "/auth/v1/tokens", "{\"name\":\"store\",\"role\":\"store\",\"token\":\"" + token + "\"}");
        cluster.applications().forEach(application -> application.addOption("--token=" + token));
    }

    private static String base64(String key) {
        return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    }
}
