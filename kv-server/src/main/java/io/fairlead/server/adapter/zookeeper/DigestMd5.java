package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.fairlead.server.auth.SaslSecrets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A client's response in SASL DIGEST-MD5 (RFC 2831), for authentication only, as in ZooKeeper. The JDK's server is not
 * used because it needs the password itself, which would then have to be stored.
 *
 * @param fields the directives, with one character for each byte
 */
record DigestMd5(Map<String, String> fields) {
    private static final int MAX_BYTES = 4096;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Pattern DIRECTIVE =
            Pattern.compile("\\G[\\s,]*+([\\w-]++)\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s,\"]*+))");

    static String newNonce() {
        byte[] random = new byte[20];
        RANDOM.nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    static String challenge(String nonce) {
        return "realm=\"" + SaslSecrets.REALM + "\",nonce=\"" + nonce
                + "\",qop=\"auth\",charset=utf-8,algorithm=md5-sess";
    }

    /** Throws an {@link IllegalArgumentException} with the cause if it is not a response to the challenge. */
    static DigestMd5 parse(ByteString token, String nonce) {
        if (token.size() > MAX_BYTES) {
            throw new IllegalArgumentException("the DIGEST-MD5 response is larger than " + MAX_BYTES + " bytes");
        }
        Map<String, String> fields = new HashMap<>();
        for (Matcher next = DIRECTIVE.matcher(token.toString(ISO_8859_1)); next.find(); ) {
            fields.putIfAbsent(
                    next.group(1).toLowerCase(Locale.ROOT),
                    next.group(2) == null ? next.group(3) : next.group(2).replaceAll("\\\\(.)", "$1"));
        }
        fields.putIfAbsent("qop", "auth");
        DigestMd5 response = new DigestMd5(fields);
        response.require("nonce", nonce);
        response.require("nc", "00000001");
        response.require("qop", "auth");
        response.require("realm", SaslSecrets.REALM);
        response.require("digest-uri", "zookeeper/" + SaslSecrets.REALM);
        return response;
    }

    private void require(String name, String value) {
        if (!get(name).equalsIgnoreCase(value)) {
            throw new IllegalArgumentException("the DIGEST-MD5 response does not have the expected " + name);
        }
    }

    private String get(String name) {
        return fields.getOrDefault(name, "");
    }

    /** As in ZooKeeper, the client acts as this user whatever its {@code authzid} is. */
    String user() {
        return fields.containsKey("charset") ? bytes(get("username")).toStringUtf8() : get("username");
    }

    boolean proves(ByteString secret) {
        return MessageDigest.isEqual(
                digest(secret, "AUTHENTICATE").getBytes(ISO_8859_1),
                get("response").getBytes(ISO_8859_1));
    }

    /** The server's last message, which shows the client that the server knows the secret too. */
    String confirmation(ByteString secret) {
        return "rspauth=" + digest(secret, "");
    }

    private String digest(ByteString secret, String method) {
        String authzid = fields.containsKey("authzid") ? ":" + get("authzid") : "";
        String a1 = hash(secret.concat(bytes(":" + get("nonce") + ":" + get("cnonce") + authzid)));
        String a2 = hash(bytes(method + ":" + get("digest-uri")));
        return hash(bytes(String.join(":", a1, get("nonce"), get("nc"), get("cnonce"), get("qop"), a2)));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, ISO_8859_1);
    }

    private static String hash(ByteString input) {
        return HexFormat.of().formatHex(SaslSecrets.md5(input).toByteArray());
    }
}
