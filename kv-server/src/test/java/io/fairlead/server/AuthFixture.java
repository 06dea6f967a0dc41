package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.common.Json;

/**
 * Sets up users, grants, API tokens and anonymous roles through the HTTP API. Each user gets a role and a password that
 * equal the user name.
 */
public final class AuthFixture {
    private final HttpTester http;
    private final String[] root;

    private AuthFixture(HttpTester http, String[] root) {
        this.http = http;
        this.root = root;
    }

    /** Creates the user root and enables authentication. */
    public static AuthFixture enableAuth(HttpTester http) {
        AuthFixture open = new AuthFixture(http, new String[0]).addUser("root");
        String[] root = bearerHeader(open.createToken("operator", "root"));
        open.sendAsRoot("POST", "/v3/auth/enable", "{}");
        return new AuthFixture(http, root);
    }

    /** Returns the name and value of the HTTP Basic authorization header for a user. */
    public static String[] basicAuthHeader(String user) {
        return new String[] {"Authorization", BasicAuthenticator.basicHeader(user + ":" + user)};
    }

    /** Returns the name and value of the authorization header for a bearer token. */
    public static String[] bearerHeader(String token) {
        return new String[] {"Authorization", "Bearer " + token};
    }

    /** Returns the name and value of the authorization header for the root user's API token. */
    public String[] rootHeader() {
        return root.clone();
    }

    /** Adds a user and a role of the same name with the given grants. See {@link #addGrant} for their format. */
    public AuthFixture addUser(String name, String... grants) {
        sendAsRoot("POST", "/v3/auth/user/add", "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, name));
        addRole(name, grants);
        sendAsRoot("POST", "/v3/auth/user/grant", "{\"user\":\"%s\",\"role\":\"%s\"}".formatted(name, name));
        return this;
    }

    /** Adds a role with the given grants. See {@link #addGrant} for their format. */
    public AuthFixture addRole(String name, String... grants) {
        sendAsRoot("POST", "/v3/auth/role/add", "{\"name\":\"%s\"}".formatted(name));
        for (String grant : grants) {
            addGrant(name, grant);
        }
        return this;
    }

    /** Adds a grant of the form {@code ACCESS TYPE NAME [NAMESPACE [GROUP]]}, such as {@code write service a-* prod}. */
    public AuthFixture addGrant(String role, String grant) {
        String[] fields = {"access", "type", "name", "namespace", "group"};
        String[] words = grant.split(" ", -1);
        var body = Json.MAPPER.createObjectNode();
        for (int i = 0; i < words.length; i++) {
            body.put(fields[i], words[i]);
        }
        sendAsRoot("POST", "/auth/v1/roles/" + role + "/grants", body.toString());
        return this;
    }

    /** Creates an API token that acts as a user, and returns its value. */
    public String createToken(String name, String user) {
        return sendAsRoot("POST", "/auth/v1/tokens", "{\"name\":\"%s\",\"user\":\"%s\"}".formatted(name, user))
                .json()
                .get("token")
                .asText();
    }

    /** Sets the role for unauthenticated callers of a protocol. */
    public AuthFixture setAnonymousRole(String protocol, String role) {
        sendAsRoot("PUT", "/auth/v1/anonymous/" + protocol, "{\"role\":\"%s\"}".formatted(role));
        return this;
    }

    /** Deletes a user, but not its role. */
    public void deleteUser(String name) {
        sendAsRoot("POST", "/v3/auth/user/delete", "{\"name\":\"%s\"}".formatted(name));
    }

    /** Sends a request as root, and asserts that it succeeds. */
    public HttpResult sendAsRoot(String method, String path, String body) {
        HttpResult response = http.send(method, path, body, root);
        assertThat(response.status())
                .as(method + " " + path + ": " + response.body())
                .isBetween(200, 204);
        return response;
    }
}
