package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.access.ExternalUsers;
import io.fairlead.server.service.access.Sessions;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generates teams with people, groups, grants, tokens and a tight quota. The test knows which person uses a credential,
 * and the server does not. Each author first tries to publish alone, with every credential that they hold.
 */
@Tag("extended")
class TwoPeoplePropertyTest {
    private static final long FIRST_SEED = Long.getLong("review.seed", 1);
    private static final int TEAMS = Integer.getInteger("review.teams", 3);
    private static final int CHANGES = 16;
    private static final String REQUESTS = "/config/v1/change-requests";

    @Test
    void each_publication_takes_two_people_and_leaves_every_document_a_rollback() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth = AuthFixture.enableAuth(http);
            int publications = 0;
            for (long seed = FIRST_SEED; seed < FIRST_SEED + TEAMS; seed++) {
                publications += new Team(member, http, auth, seed).run();
            }
            assertThat(publications).as("the rules leave a way to publish").isGreaterThan(TEAMS * CHANGES / 4);
        }
    }

    /** A secret in the hands of a person. {@code user} is whom it acts as; empty for a token with a role. */
    private record Credential(String holder, String user, String secret) {}

    /** The published and the previous text of a document. A deleted document has an empty text. */
    private record Texts(String current, String previous) {}

    private static final class Team {
        private final TestMember member;
        private final HttpTester http;
        private final AuthFixture auth;
        private final Random random;
        private final String namespace;
        private final boolean hasApproveGrant;
        private final List<String> people = new ArrayList<>();
        private final Set<String> developers = new HashSet<>();
        private final List<Credential> credentials = new ArrayList<>();
        private final Map<String, Texts> documents = new TreeMap<>();
        private final List<String> abandoned = new ArrayList<>();

        Team(TestMember member, HttpTester http, AuthFixture auth, long seed) {
            this.member = member;
            this.http = http;
            this.auth = auth;
            random = new Random(seed);
            namespace = "seed" + seed;
            hasApproveGrant = seed % 2 == 0;
        }

        int run() {
            auth.addRole(role("developer"), "write namespace " + namespace)
                    .addRole(role("lead"), (hasApproveGrant ? "approve" : "write") + " document * " + namespace)
                    .addRole(role("admin"), "admin namespace " + namespace);
            List.of("root", "admin", "lead", "developer", pick(List.of("root", "admin", "lead")))
                    .forEach(this::addPerson);
            for (int i = 0; i < 30; i++) {
                addToken(namespace + "-" + i);
            }
            for (String name : List.of("a", "b", "c")) {
                Texts texts = new Texts(text(), text());
                asRoot("PUT", document(name), texts.previous);
                asRoot("PUT", document(name), texts.current);
                documents.put(name, texts);
            }
            asRoot("PUT", "/config/v1/protection?namespace=" + namespace, "");
            asRoot("PUT", "/config/v1/quotas/" + namespace, "{'bytes':" + (52_000 + random.nextInt(10_000)) + "}");
            int publications = 0;
            for (int i = 0; i < CHANGES; i++) {
                publications += change() ? 1 : 0;
                List.copyOf(documents.keySet()).forEach(this::checkRollback);
            }
            return publications;
        }

        private String role(String kind) {
            return kind.equals("root") ? kind : namespace + "-" + kind;
        }

        private void addPerson(String kind) {
            String name = namespace + "-person" + people.size();
            String secret = ApiTokens.generate();
            if (random.nextBoolean()) {
                asRoot("POST", "/auth/v1/groups", "{'group':'%s','role':'%s'}".formatted(name, role(kind)));
                ExternalIdentity identity = ExternalIdentity.newBuilder()
                        .setIssuer("test")
                        .setSubject(name)
                        .addGroups(name)
                        .setValidUntilMillis(Long.MAX_VALUE)
                        .build();
                name = new ExternalUsers(member.replica())
                        .signIn(name, identity)
                        .toCompletableFuture()
                        .join();
                new Sessions(member.replica(), Clock.systemUTC(), Duration.ofHours(1))
                        .open(Caller.SERVER, name, secret)
                        .toCompletableFuture()
                        .join();
            } else {
                auth.addUser(name);
                asRoot("POST", "/v3/auth/user/grant", "{'user':'%s','role':'%s'}".formatted(name, role(kind)));
                secret = signIn(name, name);
            }
            people.add(name);
            credentials.add(new Credential(name, name, secret));
            if (kind.equals("developer")) {
                developers.add(name);
            }
        }

        private String signIn(String name, String password) {
            return http.send(
                            "POST",
                            "/auth/v1/session",
                            "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, password))
                    .json()
                    .get("token")
                    .asText();
        }

        /** Any credential tries to create any kind of token. A plain token with a role then leaks to any person. */
        private void addToken(String name) {
            Credential creator = pick(credentials);
            String other = pick(people);
            String role = ",'role':'" + role(pick(List.of("developer", "lead", "admin", "root"))) + "'";
            String forUser = ",'user':'" + other + "'";
            String fields = pick(List.of("", forUser, role, role + ",'pipeline':true"));
            HttpResult created = send(creator, "POST", "/auth/v1/tokens", "{'name':'" + name + "'" + fields + "}");
            if (created.status() == 201) {
                String token = created.json().get("token").asText();
                String user = created.json().path("user").asText();
                credentials.add(
                        new Credential(creator.holder, user, random.nextBoolean() ? token : signIn("any", token)));
                if (fields.equals(role) || fields.equals(forUser)) {
                    credentials.add(new Credential(other, user, token));
                }
            }
        }

        private boolean change() {
            Credential author = pick(credentials);
            Map.Entry<String, Texts> document = pick(List.copyOf(documents.entrySet()));
            String before = document.getValue().current;
            String text = !before.isEmpty() && random.nextInt(8) == 0 ? "" : text();
            String request = open(author, document.getKey(), text);
            Set<String> involved = new HashSet<>(Set.of(author.holder));
            String revision = "{'revision':1}";
            if (random.nextInt(4) == 0) {
                Credential editor = pick(heldBy(author.holder));
                assertThat(send(editor, "POST", request + "/rebase", revision).status())
                        .isEqualTo(200);
                revision = "{'revision':2}";
            }
            List<Credential> approvers = heldBy(author.holder);
            if (random.nextInt(4) > 0) {
                Collections.shuffle(credentials, random);
                approvers.addAll(credentials);
            }
            for (Credential approver : approvers) {
                if (send(approver, "POST", request + "/approve", revision).status() != 200) {
                    continue;
                }
                involved.add(approver.holder);
                assertThat(hasApproveGrant && developers.contains(approver.user))
                        .as("%s: a developer approves", namespace)
                        .isFalse();
                HttpResult published = withSpace(author, request + "/publish", revision);
                if (published.status() == 200) {
                    assertThat(involved)
                            .as("%s: %.900s", namespace, published.body())
                            .hasSizeGreaterThan(1);
                    documents.put(
                            document.getKey(),
                            new Texts(text, before.isEmpty() ? document.getValue().previous : before));
                    return true;
                }
                assertThat(published.body()).as(namespace).contains("needs two approvals");
            }
            assertThat(send(author, "POST", request + "/publish", revision).status())
                    .isEqualTo(403);
            abandoned.add(request);
            return false;
        }

        private String open(Credential author, String name, String text) {
            if (text.isEmpty()) {
                closeAbandoned(); // An equal request would be reused.
            }
            HttpResult created = withSpace(
                    author,
                    REQUESTS,
                    "{'namespace':'%s','changes':[{'name':'%s',%s}]}"
                            .formatted(
                                    namespace,
                                    name,
                                    text.isEmpty() ? "'action':'delete'" : "'content':'" + text + "'"));
            assertThat(created.status())
                    .as("%s: %.300s", namespace, created.body())
                    .isEqualTo(201);
            return REQUESTS + "/" + created.json().get("id");
        }

        /** Only open requests may be in the way, and the team can close those. */
        private HttpResult withSpace(Credential caller, String path, String body) {
            HttpResult result = send(caller, "POST", path, body);
            if (result.status() != 507) {
                return result;
            }
            closeAbandoned();
            return send(caller, "POST", path, body);
        }

        private void closeAbandoned() {
            abandoned.forEach(request -> asRoot("POST", request + "/close", "{}"));
            abandoned.clear();
        }

        /** Rolls back only now and then, because that renews the versions that the quota might take. */
        private void checkRollback(String name) {
            Texts texts = Objects.requireNonNull(documents.get(name));
            if (texts.current.equals(texts.previous)) {
                return; // It was restored after a deletion, so there is no other text to go back to.
            }
            List<JsonNode> previous = asRoot("GET", document(name + "/history"), "")
                    .json()
                    .get("versions")
                    .valueStream()
                    .filter(version -> version.get("action").asText().equals("published"))
                    .skip(texts.current.isEmpty() ? 0 : 1)
                    .toList();
            assertThat(previous)
                    .as("%s: earlier versions of %s", namespace, name)
                    .isNotEmpty();
            if (random.nextInt(6) == 0) {
                asRoot(
                        "POST",
                        document(name + "/rollback") + "&to=" + previous.get(0).get("version"),
                        "");
                assertThat(asRoot("GET", document(name), "").body())
                        .as(namespace)
                        .isEqualTo(texts.previous);
                documents.put(
                        name, new Texts(texts.previous, texts.current.isEmpty() ? texts.previous : texts.current));
            }
        }

        private List<Credential> heldBy(String person) {
            return new ArrayList<>(credentials.stream()
                    .filter(one -> one.holder.equals(person))
                    .toList());
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private String text() {
            return random.nextLong() + "x".repeat(3000 + random.nextInt(1000));
        }

        private String document(String path) {
            return "/config/v1/documents/" + path + "?namespace=" + namespace;
        }

        private HttpResult asRoot(String method, String path, String body) {
            return auth.sendAsRoot(method, path, body.replace('\'', '"'));
        }

        private HttpResult send(Credential caller, String method, String path, String body) {
            return http.send(method, path, body.replace('\'', '"'), AuthFixture.bearerHeader(caller.secret));
        }
    }
}
