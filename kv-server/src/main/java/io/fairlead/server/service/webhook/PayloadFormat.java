package io.fairlead.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.registry.CheckTarget;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The request that a kind of receiver takes, and how it reports an error with status 200. The names are stored. */
public enum PayloadFormat {
    JSON(""),
    SLACK("hooks\\.slack(-gov)?\\.com/.*|discord(app)?\\.com/api/.*/slack"),
    MATTERMOST(".*/hooks/[a-z0-9]{26}"),
    TEAMS("[^/]*\\.(webhook\\.office|logic\\.azure|api\\.powerplatform)\\.com/.*"),
    DISCORD("([^/]*\\.)?discord(app)?\\.com/.*"),
    GOOGLE_CHAT("chat\\.googleapis\\.com/.*"),
    DINGTALK("oapi\\.dingtalk\\.com/.*"),
    FEISHU("open\\.(feishu\\.cn|larksuite\\.com)/.*"),
    WECOM("qyapi\\.weixin\\.qq\\.com/.*");

    /** Discord takes 2,000 characters, and WeCom 2,048 bytes. A sentence without its link is always shorter. */
    private static final int MAX_TEXT_BYTES = 2_000;

    private static final Pattern TEAMS_ERROR = Pattern.compile("endpoint returned HTTP error (\\d{3})");

    private final String urlPattern;

    PayloadFormat(String urlPattern) {
        this.urlPattern = urlPattern;
    }

    /** {@return the name in the API} */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the format with a label. For {@code auto}, the URL decides. */
    static PayloadFormat of(String label, CheckTarget target) {
        if (label.equals("auto")) {
            String url = target.host().toLowerCase(Locale.ROOT) + target.path();
            return Stream.of(values())
                    .filter(one -> url.matches(one.urlPattern))
                    .findFirst()
                    .orElse(JSON);
        }
        return Stream.of(values())
                .filter(one -> one.label().equals(label))
                .findFirst()
                .orElseThrow(() -> ConfigException.invalid("unknown format '" + label + "': use auto, "
                        + Stream.of(values()).map(PayloadFormat::label).collect(Collectors.joining(", "))));
    }

    boolean hasBotSecret() {
        return this == DINGTALK || this == FEISHU;
    }

    String path(String path, String botSecret, long nowMillis) {
        String start = path + (path.contains("?") ? "&" : "?");
        if (this == DINGTALK && !botSecret.isEmpty()) {
            return start + "timestamp=" + nowMillis + "&sign="
                    + WebhookId.escape(Signatures.dingTalk(botSecret, nowMillis));
        }
        // Otherwise Discord responds before it has stored the message.
        return this == DISCORD && !path.matches(".*[?&]wait=.*") ? start + "wait=true" : path;
    }

    String body(WebhookEvent event, String botSecret, long nowMillis) {
        String link = event.data().path("link").asText();
        String withLink = event.sentence() + "\n" + link;
        String text = withLink.getBytes(UTF_8).length > MAX_TEXT_BYTES ? event.sentence() : withLink;
        ObjectNode body = Json.MAPPER.createObjectNode();
        switch (this) {
            case JSON ->
                body.put("id", event.id())
                        .put("type", event.type())
                        .put("timestamp", Instant.ofEpochMilli(event.millis()).toString())
                        .put("text", text)
                        .set("data", event.data());
            case SLACK, MATTERMOST, GOOGLE_CHAT -> body.put("text", text);
            case DISCORD ->
                body.put("content", text).putObject("allowed_mentions").putArray("parse");
            case DINGTALK, WECOM ->
                body.put("msgtype", "text").putObject("text").put("content", plain(text));
            case FEISHU -> {
                body.put("msg_type", "text").putObject("content").put("text", plain(text));
                if (!botSecret.isEmpty()) {
                    body.put("timestamp", Long.toString(nowMillis / 1000))
                            .put("sign", Signatures.feishu(botSecret, nowMillis / 1000));
                }
            }
            case TEAMS -> {
                ObjectNode card = body.put("type", "message")
                        .putArray("attachments")
                        .addObject()
                        .put("contentType", "application/vnd.microsoft.card.adaptive")
                        .putObject("content")
                        .put("$schema", "http://adaptivecards.io/schemas/adaptive-card.json")
                        .put("type", "AdaptiveCard")
                        .put("version", "1.2");
                // Unlike a TextBlock, a TextRun has no Markdown.
                card.putArray("body")
                        .addObject()
                        .put("type", "RichTextBlock")
                        .putArray("inlines")
                        .addObject()
                        .put("type", "TextRun")
                        .put("text", plain(event.sentence()));
                card.putArray("actions")
                        .addObject()
                        .put("type", "Action.OpenUrl")
                        .put("title", "Open in Fairlead")
                        .put("url", link);
            }
        }
        return body.toString();
    }

    private static String plain(String text) {
        return text.replace('`', '"');
    }

    boolean reportsErrorsInBody() {
        return this == TEAMS || this == DINGTALK || this == FEISHU || this == WECOM;
    }

    /** The error in a successful response; empty if it has none. Only a number is quoted, because a text may repeat the URL. */
    String errorIn(String body) {
        long code;
        if (this == TEAMS) {
            Matcher error = TEAMS_ERROR.matcher(body);
            code = error.find() ? Long.parseLong(error.group(1)) : 0;
        } else {
            try {
                code = Json.MAPPER
                        .readTree(body)
                        .path(this == FEISHU ? "code" : "errcode")
                        .asLong();
            } catch (JsonProcessingException e) {
                return "the response is not the JSON that " + label() + " sends";
            }
        }
        return code == 0 ? "" : label() + " reported the error code " + code;
    }
}
