package io.fairlead.server;

import static io.fairlead.server.AuthFixture.basicAuthHeader;
import static io.fairlead.server.AuthFixture.bearerHeader;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester.HttpResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests what users and namespace administrators can change without root. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SelfServiceTest {
    private TestMember member;
    private HttpTester http;
    private AuthFixture teams;
    private String[] lead;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(64));
        member = new TestMember("--auth-token=jwt,sign-method=HS256,priv-key=" + key);
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http)
                .addUser("lead", "admin namespace orders")
                .addUser("billing", "write namespace billing");
        lead = bearerHeader(teams.createToken("lead", "lead"));
    }

    @AfterAll
    void stop() throws IOException {
        member.close();
    }

    /** Sends lines of the form {@code STATUS METHOD PATH [BODY]}, and returns the last response. */
    private HttpResult expect(String[] caller, String requests) {
        List<HttpResult> results = new ArrayList<>();
        requests.lines().forEach(line -> {
            String[] words = (line.replace('\'', '"') + " ").split(" ", 4);
            HttpResult result = http.send(words[1], words[2], words[3].strip(), caller);
            assertThat(result.status()).as(line + ": " + result.body()).isEqualTo(Integer.parseInt(words[0]));
            results.add(result);
        });
        return results.get(results.size() - 1);
    }

    private String[] token(String[] caller, String body) {
        return bearerHeader(expect(caller, "201 POST /auth/v1/tokens " + body)
                .json()
                .get("token")
                .asText());
    }

    private String[] login(String name, String password) {
        String request = "200 POST /v3/auth/authenticate {'name':'%s','password':'%s'}".formatted(name, password);
        return bearerHeader(expect(new String[0], request).json().get("token").asText());
    }

    @Test
    void own_password_needs_the_current_one_and_ends_only_own_logins() {
        String leaked = teams.addUser("dev").createToken("leaked", "dev");
        String[] other = login("billing", "billing");
        String[] old = login("dev", "dev");
        expect(old, """
                403 POST /v3/auth/user/changepw {'name':'billing','password':'x'}
                403 POST /v3/auth/user/changepw {'name':'dev','hashedPassword':'aGFzaA=='}
                403 PUT /nacos/v1/auth/users?username=root&newPassword=x""");
        expect(bearerHeader(leaked), """
                403 POST /v3/auth/user/changepw {'name':'dev','password':'x'}
                403 PUT /nacos/v1/auth/users?username=dev&newPassword=x
                403 PUT /auth/v1/self/password {'currentPassword':'wrong','password':'x'}
                403 PUT /auth/v1/self/password {'currentPassword':'%s','password':'x'}
                400 PUT /auth/v1/self/password {'currentPassword':'dev','password':''}
                204 PUT /auth/v1/self/password {'currentPassword':'dev','password':'2'}""".formatted(leaked));
        expect(old, "401 GET /auth/v1/self");
        expect(login("dev", "2"), "200 POST /v3/auth/user/changepw {'name':'dev','password':'3'}");
        expect(login("dev", "3"), "200 PUT /nacos/v1/auth/users?username=dev&newPassword=4");
        expect(login("dev", "4"), "200 GET /auth/v1/self");
        expect(other, "200 GET /auth/v1/self");
    }

    @Test
    @Tag("extended")
    void personal_token_outlasts_neither_its_owner_nor_the_token_that_created_it() {
        teams.addUser("ann").addUser("ben");
        String[] ann = token(basicAuthHeader("ann"), "{'name':'laptop','ttl':'1h'}");
        String[] ben = token(basicAuthHeader("ben"), "{'name':'laptop'}");
        String[] grandchild = token(token(ann, "{'name':'child'}"), "{'name':'grandchild'}");
        JsonNode listed = expect(ann, """
                400 POST /auth/v1/tokens {'name':'x','ttl':'2h'}
                403 POST /auth/v1/tokens {'name':'x','user':'root'}
                403 POST /auth/v1/tokens {'name':'x','role':'ann'}
                404 DELETE /auth/v1/tokens/ben:laptop
                403 POST /v3/auth/user/delete {'name':'token:ben:laptop'}
                200 GET /auth/v1/tokens""").json();
        assertThat(listed.findValuesAsText("name")).containsExactly("child", "grandchild", "laptop");
        assertThat(listed.findValuesAsText("expires"))
                .hasSize(3)
                .containsOnly(listed.findValue("expires").asText());
        expect(ann, "204 DELETE /auth/v1/self/token");
        expect(grandchild, "401 GET /auth/v1/self");

        for (int count = 2; count <= 51; count++) {
            expect(ben, (count <= 50 ? 201 : 400) + " POST /auth/v1/tokens {'name':'" + count + "'}");
        }
        teams.sendAsRoot("DELETE", "/auth/v1/tokens/ben:2", "");
        teams.deleteUser("ben");
        expect(ben, "401 GET /auth/v1/self");
    }

    @Test
    void administrator_has_no_power_outside_the_namespace() {
        teams.addRole("mixed", "read namespace orders", "read znode /a")
                .addRole("empty")
                .addUser("taken");
        String roles = expect(lead, """
                200 POST /v3/auth/role/add {'name':'own'}
                403 POST /auth/v1/roles/own/grants {'access':'read','type':'namespace','name':'orders*'}
                403 POST /auth/v1/roles/own/grants {'access':'read','type':'namespace','name':'orders/x'}
                403 POST /auth/v1/roles/own/grants {'access':'read','type':'group','name':'g','namespace':'orders/x'}
                403 POST /auth/v1/roles/own/grants {'access':'read','type':'service','name':'orders','delegate':true}
                403 POST /auth/v1/roles/own/grants {'access':'read','type':'consul-key','name':'orders'}
                403 POST /auth/v1/roles/own/grants {'access':'admin','type':'namespace','name':'orders'}
                403 POST /auth/v1/roles/root/grants {'access':'read','type':'namespace','name':'orders'}
                400 POST /auth/v1/roles/billing/grants {'access':'read','type':'namespace','name':'orders'}
                403 DELETE /auth/v1/roles/lead/grants?type=namespace&name=orders
                403 DELETE /auth/v1/roles/billing/grants?type=namespace&name=billing
                403 POST /v3/auth/role/grant {'name':'own','perm':{'key':'YQ==','grant':'namespace:orders'}}
                403 POST /v3/auth/user/add {'name':'twin','password':'x'}
                403 POST /v3/auth/user/delete {'name':'billing'}
                403 POST /v3/auth/user/get {'name':'root'}
                403 POST /v3/auth/disable {}
                200 POST /auth/v1/roles/taken/grants {'access':'read','type':'namespace','name':'orders'}
                403 PUT /auth/v1/anonymous/http {'role':'own'}
                403 GET /auth/v1/roles/billing/grants
                200 POST /v3/auth/role/list {}""").body();
        assertThat(roles).contains("own", "mixed").doesNotContain("billing", "empty");
        assertThat(expect(lead, "200 GET /auth/v1/roles/mixed/grants").body()).doesNotContain("znode");
        for (String role : List.of("root", "billing", "mixed", "empty", "taken", "lead")) {
            expect(lead, """
                    403 POST /v3/auth/user/grant {'user':'lead','role':'ROLE'}
                    403 POST /v3/auth/user/revoke {'name':'billing','role':'ROLE'}
                    403 POST /v3/auth/role/delete {'role':'ROLE'}
                    403 POST /auth/v1/tokens {'name':'x','role':'ROLE'}""".replace("ROLE", role));
        }
    }

    @Test
    void role_that_an_administrator_gave_out_is_extended_only_by_a_delegated_grant() {
        teams.addRole("app", "write namespace orders");
        String[] app = token(lead, "{'name':'app','role':'app'}");
        expect(teams.rootHeader(), """
                400 POST /v3/auth/role/grant {'name':'app','perm':{'key':'YQ=='}}
                400 POST /auth/v1/roles/app/grants {'access':'admin','type':'namespace','name':'orders'}
                400 POST /auth/v1/roles/app/grants {'access':'read','type':'namespace','name':'shared'}
                200 POST /auth/v1/roles/app/grants {'access':'read','type':'namespace','name':'shared','delegate':true}""");
        expect(lead, """
                409 POST /auth/v1/tokens {'name':'app'}
                200 POST /v3/auth/user/grant {'user':'billing','role':'app'}
                200 POST /v3/auth/user/revoke {'name':'billing','role':'app'}""");
        expect(app, """
                404 GET /config/v1/documents/a?namespace=shared
                403 POST /auth/v1/tokens {'name':'x'}
                204 DELETE /auth/v1/self/token
                401 GET /auth/v1/self""");
    }

    @Test
    void two_teams_use_the_same_token_name() {
        teams.addUser("north", "admin namespace north")
                .addRole("north-ci", "write namespace north")
                .addUser("south", "admin namespace south")
                .addRole("south-ci", "write namespace south");
        String[] first = token(basicAuthHeader("north"), "{'name':'ci','role':'north-ci'}");
        JsonNode listed = expect(basicAuthHeader("south"), """
                201 POST /auth/v1/tokens {'name':'ci','role':'south-ci','token':'0123456789abcdef'}
                201 POST /auth/v1/tokens {'name':'ci','role':'south-ci','token':'0123456789abcdef'}
                409 POST /auth/v1/tokens {'name':'ci','role':'south-ci'}
                200 GET /auth/v1/tokens""").json();
        assertThat(listed.findValuesAsText("name")).containsExactly("ci");
        assertThat(expect(teams.rootHeader(), "200 GET /auth/v1/tokens").json().findValuesAsText("name"))
                .contains("ci", "ci~south");
        expect(basicAuthHeader("south"), """
                204 DELETE /auth/v1/tokens/ci
                404 DELETE /auth/v1/tokens/ci""");
        expect(first, "200 GET /auth/v1/self");
    }

    @Test
    void administrator_cannot_approve_what_their_token_wrote() {
        teams.addRole("pipeline", "write namespace orders");
        JsonNode request = expect(
                        token(lead, "{'name':'pipeline','role':'pipeline'}"),
                        "201 POST /config/v1/change-requests?namespace=orders {'changes':[{'name':'a','content':'1'}]}")
                .json();
        expect(lead, "204 DELETE /auth/v1/tokens/pipeline");
        String approval = "403 POST /config/v1/change-requests/%s/approve {'revision':1}"
                .formatted(request.get("id").asText());
        assertThat(expect(lead, approval).body()).contains("another user must approve");
    }
}
