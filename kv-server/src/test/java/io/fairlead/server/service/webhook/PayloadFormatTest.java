package io.fairlead.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.ServiceKey;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the requests for chat tools and the matching of hosts, without a network. */
class PayloadFormatTest {
    private static WebhookEvent down(String namespace, String service) {
        return new EventFactory(() -> "https://console.test/ui/", Clock.systemUTC())
                .service(EventType.SERVICE_DOWN, new ServiceKey(namespace, "g", service), 1, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "json, ci.test/hooks.slack.com/, /text",
        "slack, hooks.slack.com/services/x, /text",
        "mattermost, chat.test/hooks/abcdefghijklmnopqrstuvwxyz, /text",
        "teams, a.westus.logic.azure.com:443/workflows/x, /attachments/0/content/body/0/inlines/0/text",
        "discord, discord.com/api/webhooks/1/x, /content",
        "google-chat, chat.googleapis.com/v1/spaces/x/messages?key=x, /text",
        "dingtalk, oapi.dingtalk.com/robot/send?access_token=x, /text/content",
        "feishu, open.feishu.cn/open-apis/bot/v2/hook/x, /content/text",
        "wecom, qyapi.weixin.qq.com/cgi-bin/webhook/send?key=x, /text/content"
    })
    void format_is_detected_and_names_stay_text_within_the_size_limit(String label, String url, String pointer)
            throws IOException {
        PayloadFormat format = PayloadFormat.of("auto", Webhook.parseUrl("https://" + url));
        assertThat(format.label()).isEqualTo(label);
        String body = format.body(down("prod", "x`y <!here> @all\n# [a](http://b.test)"), "", 0);
        assertThat(Json.MAPPER.readTree(body).at(pointer).asText())
                .contains("lost its last")
                .doesNotContain("x`y", "<", "@", "\n#", "[", "http://");
        String large = format.body(down("名".repeat(255), "名".repeat(255)), "", 0);
        assertThat(Json.MAPPER.readTree(large).at(pointer).asText().getBytes(UTF_8))
                .hasSizeLessThan(2_000);
    }

    @Test
    void errors_in_successful_responses_are_found() {
        assertThat(PayloadFormat.FEISHU.errorIn("{\"code\":19021}")).endsWith("19021");
        assertThat(PayloadFormat.FEISHU.errorIn("{\"StatusCode\":0}")).isEmpty();
        assertThat(PayloadFormat.WECOM.errorIn("{\"errcode\":45009}")).endsWith("45009");
        assertThat(PayloadFormat.WECOM.errorIn("<html>")).isNotEmpty();
        assertThat(PayloadFormat.TEAMS.errorIn("Microsoft Teams endpoint returned HTTP error 429"))
                .endsWith("429");
        assertThat(PayloadFormat.TEAMS.errorIn("1")).isEmpty();
    }

    /** The expected values are from Python's hmac module. */
    @Test
    void bot_signatures_match_their_definitions() {
        assertThat(Signatures.dingTalk("s", 1000)).isEqualTo("DCjLYZc2Qx9R6m50Qx401QB2P4jrS0l+2w4qL33cDi0=");
        assertThat(PayloadFormat.FEISHU.body(down("a", "b"), "s", 1000))
                .contains("\"timestamp\":\"1\"", "Aji9f9KnE+NSTTWD7FoMRScEWzzWaOXvPLe5gQB012o=");
    }

    @ParameterizedTest
    @CsvSource({
        "a.test, A.test:8443, true",
        "a.test, ba.test, false",
        "a.test, a.test@b.test, false",
        "a.test:443, a.test, true",
        "a.test:443, a.test:444, false",
        "*.a.test, b.a.test, true",
        "*.a.test, ba.test, false",
        "*.a.test, b.a.test.c.test, false",
        "[::1], [::1]:1, true"
    })
    void host_pattern_matches_only_its_hosts(String pattern, String authority, boolean isAllowed) {
        assertThat(new AllowedHosts(List.of(pattern))
                        .refusal(Webhook.parseUrl("https://" + authority))
                        .isEmpty())
                .isEqualTo(isAllowed);
    }
}
