package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretMaskTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "db:\r\n  password: a XX # b",
                "password: 'a''XX'",
                "DB_PASS=XX",
                "PWD=XX",
                "Credentials: XX",
                "url=jdbc:oracle:thin:u/XX@h",
                "password: trueXX",
                "password: no XX",
                "password=true #XX",
                "authorization: {enabled: true, key: XX}",
                "{\"authorization\":true,\"password\":\"XX\"}",
                "minimax.token=XX",
                "db.password XX",
                "token: |\n<<<<<<< yours\n  XX\na: 1\n=======\n  XX\n>>>>>>> version 2",
                "# password: XX",
                "password=a\\\nXX\\\nXX",
                "{\"apiKey\":\"a\\\"XX\",\"token\":\"XX\"}",
                "private-key: |\n  a\n\n  b\n  c\n  d\n  XX: e",
                "password:\n  XX",
                "tokens:\n- XX",
                "secrets:\n  db: XX",
                "secret = \"\"\"\nXX\n\"\"\"",
                "url: redis://:X/XX@XX@host/0",
                "url=jdbc:mysql://h/d?user=u&password=XX&a=b",
                "dsn: u:XX@tcp(h)/d",
                "<password>XX</password>",
                "<p name=\"password\" value=\"XX\"/>",
                "- name: DB_PASSWORD\n  value: XX",
                "password: ${P:XX}",
                "a: '{cipher}XX'",
                "-----BEGIN PRIVATE KEY-----\nXX\n-----END PRIVATE KEY-----"
            })
    void changed_secret_is_a_changed_line_without_its_value(String text) {
        String before = text + "\npool: 1\n";
        assertThat(TextDiff.masked("a", before, "b", before.replace("XX", "YY")))
                .doesNotContain("XX", "YY")
                .contains(" (masked value changed)\n")
                .containsPattern("\n-.*\n\\+")
                .contains("\n pool: 1");
    }

    @Test
    void references_and_ordinary_settings_stay_visible() {
        String text = "password: ${DB}\nmax-tokens: 5\ntoken-ttl: 5\nbypass: true\nurl: http://host:80/a@b\n";
        assertThat(SecretMask.apply(text)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization:\r\n  enabled: true\r\n  key: XX",
                "authorization:\n  /admin/**: 'true' # XX",
                "secrets:\n- true",
                "use-token=true",
                "\"authorization\": {\n  \"enabled\": true,\n  \"key\": \"XX\"\n}",
                "{\"authorization\":{\"key\":\"XX\",\"enabled\":true}}",
                "<useToken>true</useToken>",
                "- name: USE_TOKEN\n  value: \"true\""
            })
    void changed_boolean_is_visible(String text) {
        assertThat(TextDiff.masked("a", text, "b", text.replace("true", "false")))
                .containsPattern("\n-.*true.*\n\\+.*false")
                .doesNotContain("XX", "masked value changed");
    }

    @Test
    void long_secret_is_masked() {
        assertThat(SecretMask.apply("token: \"" + "x".repeat(500_000) + "\"")).isEqualTo("token: \"********\"\n");
    }

    @Test
    void changed_secret_is_marked_next_to_a_visible_change() {
        String url = "url: jdbc:mysql://db/x?password=%s&pool=%d";
        assertThat(TextDiff.masked("a", url.formatted("old", 1), "b", url.formatted("new", 2)))
                .contains("pool=2 (masked value changed)");
        assertThat(TextDiff.masked("a", url.formatted("old", 1), "b", url.formatted("old", 2)))
                .endsWith("pool=2\n");
    }
}
