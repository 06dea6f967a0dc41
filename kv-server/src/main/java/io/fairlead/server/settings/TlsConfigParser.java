package io.fairlead.server.settings;

import static io.fairlead.server.settings.Setting.AUTO_TLS;
import static io.fairlead.server.settings.Setting.CERT_FILE;
import static io.fairlead.server.settings.Setting.CIPHER_SUITES;
import static io.fairlead.server.settings.Setting.CLIENT_CERT_ALLOWED_CN;
import static io.fairlead.server.settings.Setting.CLIENT_CERT_ALLOWED_HOSTNAME;
import static io.fairlead.server.settings.Setting.CLIENT_CERT_AUTH;
import static io.fairlead.server.settings.Setting.CLIENT_CRL_FILE;
import static io.fairlead.server.settings.Setting.KEY_FILE;
import static io.fairlead.server.settings.Setting.PEER_AUTO_TLS;
import static io.fairlead.server.settings.Setting.PEER_CERT_ALLOWED_CN;
import static io.fairlead.server.settings.Setting.PEER_CERT_ALLOWED_HOSTNAME;
import static io.fairlead.server.settings.Setting.PEER_CERT_FILE;
import static io.fairlead.server.settings.Setting.PEER_CLIENT_CERT_AUTH;
import static io.fairlead.server.settings.Setting.PEER_CLIENT_CERT_FILE;
import static io.fairlead.server.settings.Setting.PEER_CLIENT_KEY_FILE;
import static io.fairlead.server.settings.Setting.PEER_CRL_FILE;
import static io.fairlead.server.settings.Setting.PEER_KEY_FILE;
import static io.fairlead.server.settings.Setting.PEER_SKIP_CLIENT_SAN_VERIFICATION;
import static io.fairlead.server.settings.Setting.PEER_TRUSTED_CA_FILE;
import static io.fairlead.server.settings.Setting.SELF_SIGNED_CERT_VALIDITY;
import static io.fairlead.server.settings.Setting.TLS_MAX_VERSION;
import static io.fairlead.server.settings.Setting.TLS_MIN_VERSION;
import static io.fairlead.server.settings.Setting.TRUSTED_CA_FILE;

import io.fairlead.server.StartException;
import io.fairlead.server.tls.Encryption;
import io.fairlead.server.tls.KeyFiles;
import io.fairlead.server.tls.OptionFile;
import io.fairlead.server.tls.TlsRules;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the TLS settings. Invalid values are added to a list of problems. Does not read any files. */
final class TlsConfigParser {
    private static final Logger LOG = LoggerFactory.getLogger(TlsConfigParser.class);
    private static final String TLS_1_3 = "TLSv1.3";
    private static final int MAX_YEARS = 100;

    private final SettingValues values;
    private final List<String> problems;

    private TlsConfigParser(SettingValues values, List<String> problems) {
        this.values = values;
        this.problems = problems;
    }

    static Encryption read(SettingValues values, List<String> problems) {
        return new TlsConfigParser(values, problems).read();
    }

    private Encryption read() {
        KeyFiles forClients = keyFiles(CERT_FILE, KEY_FILE);
        TlsRules clients = new TlsRules(
                forClients,
                forClients,
                file(TRUSTED_CA_FILE),
                file(CLIENT_CRL_FILE),
                values.isOn(CLIENT_CERT_AUTH),
                names(CLIENT_CERT_ALLOWED_CN, CLIENT_CERT_ALLOWED_HOSTNAME),
                names(CLIENT_CERT_ALLOWED_HOSTNAME, CLIENT_CERT_ALLOWED_CN),
                false,
                values.isOn(AUTO_TLS));
        TlsRules peers = new TlsRules(
                keyFiles(PEER_CERT_FILE, PEER_KEY_FILE),
                keyFiles(PEER_CLIENT_CERT_FILE, PEER_CLIENT_KEY_FILE),
                file(PEER_TRUSTED_CA_FILE),
                file(PEER_CRL_FILE),
                values.isOn(PEER_CLIENT_CERT_AUTH),
                names(PEER_CERT_ALLOWED_CN, PEER_CERT_ALLOWED_HOSTNAME),
                names(PEER_CERT_ALLOWED_HOSTNAME, PEER_CERT_ALLOWED_CN),
                !values.isOn(PEER_SKIP_CLIENT_SAN_VERIFICATION),
                values.isOn(PEER_AUTO_TLS));
        if (peers.isAutomatic() && !peers.inbound().areSet() && peers.requiresClientCertificates()) {
            problems.add("--peer-auto-tls cannot be combined with --peer-client-cert-auth or"
                    + " --peer-trusted-ca-file, because self-signed certificates cannot be verified: give"
                    + " each member a CA-signed certificate with --peer-cert-file and --peer-key-file");
        }
        warnOfIneffectiveChecks(clients, CLIENT_CERT_AUTH);
        warnOfIneffectiveChecks(peers, PEER_CLIENT_CERT_AUTH);
        List<String> versions = versions();
        return new Encryption(
                clients,
                peers,
                versions,
                ciphers(versions),
                values.number(SELF_SIGNED_CERT_VALIDITY, 1, MAX_YEARS, problems));
    }

    /** Warns of allow lists and CRLs that have no effect because no client certificate is requested. */
    private static void warnOfIneffectiveChecks(TlsRules rules, Setting remedy) {
        boolean checksSome = rules.revoked().isSet()
                || !rules.allowedNames().isEmpty()
                || !rules.allowedHosts().isEmpty();
        if (checksSome && !rules.requiresClientCertificates()) {
            LOG.warn(
                    "certificate allow lists and revocation lists have no effect, because certificates are"
                            + " not requested: set --{}",
                    remedy.label());
        }
    }

    private OptionFile file(Setting setting) {
        return new OptionFile(setting.label(), values.text(setting));
    }

    private KeyFiles keyFiles(Setting certificate, Setting key) {
        KeyFiles files = new KeyFiles(file(certificate), file(key));
        if (files.certificate().isSet() != files.key().isSet()) {
            OptionFile missing = files.key().isSet() ? files.certificate() : files.key();
            problems.add("--" + certificate.label() + " and --" + key.label() + " must be set together, but --"
                    + missing.option() + " is missing; both may name the same file");
        }
        return files;
    }

    /** Names may have spaces in them, unlike the items of other lists. */
    private List<String> names(Setting setting, Setting other) {
        List<String> names = Arrays.stream(values.text(setting).split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        if (!names.isEmpty() && values.isSet(other) && setting.compareTo(other) < 0) {
            problems.add(
                    "--" + setting.label() + " and --" + other.label() + " cannot be combined: set only one of them");
        }
        return names;
    }

    private List<String> versions() {
        int min = version(TLS_MIN_VERSION, 2);
        int max = version(TLS_MAX_VERSION, 3);
        if (min > max) {
            problems.add("--tls-min-version " + values.text(TLS_MIN_VERSION) + " is newer than --tls-max-version "
                    + values.text(TLS_MAX_VERSION));
        }
        List<String> versions = new ArrayList<>();
        for (int minor = max; minor >= min; minor--) {
            versions.add("TLSv1." + minor);
        }
        return versions;
    }

    private int version(Setting setting, int defaultMinor) {
        return switch (values.text(setting)) {
            case "" -> defaultMinor;
            case "TLS1.2" -> 2;
            case "TLS1.3" -> 3;
            default -> {
                problems.add("--" + setting.label() + " is '" + values.text(setting) + "', must be TLS1.2 or TLS1.3");
                yield defaultMinor;
            }
        };
    }

    /** Returns the cipher suites. As in Go, the TLS 1.3 suites cannot be restricted. */
    private List<String> ciphers(List<String> versions) {
        List<String> wanted = values.list(CIPHER_SUITES);
        if (wanted.isEmpty()) {
            return List.of();
        }
        if (versions.equals(List.of(TLS_1_3))) {
            problems.add("--cipher-suites applies only to TLS 1.2, but --tls-min-version allows only TLS 1.3:"
                    + " remove --cipher-suites");
        }
        Set<String> known = knownCiphers();
        Set<String> ciphers = new LinkedHashSet<>();
        for (String name : wanted) {
            String official =
                    name.endsWith("_CHACHA20_POLY1305") ? name + "_SHA256" : name; // etcd takes the short form
            if (known.contains(official)) {
                ciphers.add(official);
            } else {
                problems.add("--cipher-suites: '" + name
                        + "' is unknown or disabled in this JVM; use a supported suite such as"
                        + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
            }
        }
        Stream<String> ofTls13 = known.stream().filter(name -> !name.contains("_WITH_") && !name.endsWith("_SCSV"));
        return Stream.concat(ciphers.stream(), versions.contains(TLS_1_3) ? ofTls13 : Stream.empty())
                .distinct()
                .toList();
    }

    private static Set<String> knownCiphers() {
        try {
            return new LinkedHashSet<>(Arrays.asList(
                    SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites()));
        } catch (NoSuchAlgorithmException e) {
            throw new StartException("this JVM does not support TLS: " + e.getMessage(), e);
        }
    }
}
