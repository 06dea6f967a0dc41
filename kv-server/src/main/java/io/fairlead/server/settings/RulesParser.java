package io.fairlead.server.settings;

import static io.fairlead.server.settings.Setting.AUDIT_LOG_MAXBACKUP;
import static io.fairlead.server.settings.Setting.AUDIT_LOG_MAXSIZE;
import static io.fairlead.server.settings.Setting.AUDIT_LOG_PATH;
import static io.fairlead.server.settings.Setting.AUDIT_LOG_READS;
import static io.fairlead.server.settings.Setting.AUTH_TOKEN;
import static io.fairlead.server.settings.Setting.AUTH_TOKEN_TTL;
import static io.fairlead.server.settings.Setting.AUTO_COMPACTION_MODE;
import static io.fairlead.server.settings.Setting.AUTO_COMPACTION_RETENTION;
import static io.fairlead.server.settings.Setting.BACKUP_DIR;
import static io.fairlead.server.settings.Setting.BACKUP_INTERVAL;
import static io.fairlead.server.settings.Setting.BACKUP_KEEP;
import static io.fairlead.server.settings.Setting.BCRYPT_COST;
import static io.fairlead.server.settings.Setting.COMPACT_HASH_CHECK_ENABLED;
import static io.fairlead.server.settings.Setting.COMPACT_HASH_CHECK_TIME;
import static io.fairlead.server.settings.Setting.CORRUPT_CHECK_TIME;
import static io.fairlead.server.settings.Setting.CORS;
import static io.fairlead.server.settings.Setting.DISTRIBUTED_TRACING_ADDRESS;
import static io.fairlead.server.settings.Setting.DISTRIBUTED_TRACING_INSTANCE_ID;
import static io.fairlead.server.settings.Setting.DISTRIBUTED_TRACING_SAMPLING_RATE;
import static io.fairlead.server.settings.Setting.DISTRIBUTED_TRACING_SERVICE_NAME;
import static io.fairlead.server.settings.Setting.ENABLE_DISTRIBUTED_TRACING;
import static io.fairlead.server.settings.Setting.ENABLE_GRPC_GATEWAY;
import static io.fairlead.server.settings.Setting.FORCE_NEW_CLUSTER;
import static io.fairlead.server.settings.Setting.GRPC_KEEPALIVE_INTERVAL;
import static io.fairlead.server.settings.Setting.GRPC_KEEPALIVE_TIMEOUT;
import static io.fairlead.server.settings.Setting.HOST_WHITELIST;
import static io.fairlead.server.settings.Setting.INITIAL_CORRUPT_CHECK;
import static io.fairlead.server.settings.Setting.LISTEN_METRICS_URLS;
import static io.fairlead.server.settings.Setting.MAX_CONCURRENT_STREAMS;
import static io.fairlead.server.settings.Setting.MAX_LEARNERS;
import static io.fairlead.server.settings.Setting.QUOTA_BACKEND_BYTES;
import static io.fairlead.server.settings.Setting.REGISTRY_CHECK_ALLOW;
import static io.fairlead.server.settings.Setting.STRICT_RECONFIG_CHECK;
import static io.fairlead.server.settings.Setting.WARNING_UNARY_REQUEST_DURATION;

import io.fairlead.server.AuditRules;
import io.fairlead.server.AuthRules;
import io.fairlead.server.BackupRules;
import io.fairlead.server.ClientRules;
import io.fairlead.server.ClusterRules;
import io.fairlead.server.ClusterRules.AutoCompactionMode;
import io.fairlead.server.HostPort;
import io.fairlead.server.TracingRules;
import io.fairlead.server.adapter.console.ConsoleModule;
import io.fairlead.server.adapter.consul.ConsulModule;
import io.fairlead.server.adapter.dns.DnsModule;
import io.fairlead.server.adapter.etcd2.Etcd2Module;
import io.fairlead.server.adapter.eureka.EurekaModule;
import io.fairlead.server.adapter.nacos.NacosModule;
import io.fairlead.server.adapter.zookeeper.ZooKeeperModule;
import io.fairlead.server.common.Durations;
import io.fairlead.server.service.healthcheck.ProbeAddressFilter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds the cluster, client and authentication settings. Invalid values are added to a list of problems. */
final class RulesParser {
    private static final long MAX_UINT32 = 0xFFFF_FFFFL;
    private static final int MIN_BCRYPT_COST = 4;
    private static final int MAX_BCRYPT_COST = 31;

    /** The most files that Logback rotates. */
    private static final int MAX_AUDIT_FILES = 20;

    private RulesParser() {}

    static ClusterRules clusterRules(SettingValues values, List<String> problems) {
        String modeText = values.text(AUTO_COMPACTION_MODE);
        boolean byRevision = modeText.equals("revision");
        if (!byRevision && !modeText.equals("periodic")) {
            problems.add("--auto-compaction-mode is '" + modeText + "', must be periodic or revision");
        }
        if (values.duration(COMPACT_HASH_CHECK_TIME).isZero()) {
            problems.add("--compact-hash-check-time is 0, must be a duration such as 1m");
        }
        List<String> checked = values.list(REGISTRY_CHECK_ALLOW);
        try {
            ProbeAddressFilter.allowing(checked);
        } catch (IllegalArgumentException e) {
            problems.add("--registry-check-allow: " + e.getMessage());
        }
        AutoCompactionMode mode = byRevision ? AutoCompactionMode.REVISION : AutoCompactionMode.PERIODIC;
        String retention = values.text(AUTO_COMPACTION_RETENTION);
        boolean compactsAtQuota = retention.equals("auto");
        return new ClusterRules(
                values.isOn(FORCE_NEW_CLUSTER),
                values.isOn(STRICT_RECONFIG_CHECK),
                values.number(MAX_LEARNERS, 0, Integer.MAX_VALUE, problems),
                values.number(QUOTA_BACKEND_BYTES),
                mode,
                compactsAtQuota ? 0 : retention(mode, retention, problems),
                values.isOn(INITIAL_CORRUPT_CHECK),
                values.duration(CORRUPT_CHECK_TIME),
                values.isOn(COMPACT_HASH_CHECK_ENABLED),
                values.duration(COMPACT_HASH_CHECK_TIME),
                checked,
                backupRules(values, problems),
                compactsAtQuota,
                values.duration(Setting.RECONFIG_HEALTH_INTERVAL),
                values.number(Setting.COMPACTION_BATCH_LIMIT, 0, Integer.MAX_VALUE, problems),
                values.duration(Setting.COMPACTION_SLEEP_INTERVAL));
    }

    private static BackupRules backupRules(SettingValues values, List<String> problems) {
        Duration interval = values.duration(BACKUP_INTERVAL);
        if (interval.toSeconds() < 1) {
            problems.add("--backup-interval is '" + values.text(BACKUP_INTERVAL)
                    + "', must be a duration of at least 1s, such as 1h or 15m");
        }
        return new BackupRules(
                values.text(BACKUP_DIR), interval, values.number(BACKUP_KEEP, 1, Integer.MAX_VALUE, problems));
    }

    /** Parses the history retention. In periodic mode, a number without a unit means hours. */
    private static long retention(AutoCompactionMode mode, String text, List<String> problems) {
        boolean isNumber = text.matches("\\d{1,18}");
        if (mode == AutoCompactionMode.REVISION) {
            if (!isNumber) {
                problems.add("--auto-compaction-retention is '" + text
                        + "', must be a number of revisions such as 1000," + " as --auto-compaction-mode is revision");
            }
            return isNumber ? Long.parseLong(text) : 0;
        }
        Optional<Duration> period = Durations.parse(isNumber ? text + "h" : text);
        if (period.isEmpty()) {
            problems.add("--auto-compaction-retention is '" + text
                    + "', must be a number of hours, or a duration such as 30m");
        }
        return period.map(Duration::toNanos).orElse(0L);
    }

    static ClientRules clientRules(SettingValues values, List<String> problems) {
        long streams = values.number(MAX_CONCURRENT_STREAMS);
        if (streams < 1 || streams > MAX_UINT32) {
            problems.add("--max-concurrent-streams is " + streams + ", must be 1 to " + MAX_UINT32);
        }
        List<HostPort> metrics = !values.isSet(LISTEN_METRICS_URLS)
                ? List.of()
                : HostPort.parseAll(LISTEN_METRICS_URLS.label(), values.list(LISTEN_METRICS_URLS), problems).stream()
                        .distinct()
                        .toList();
        return new ClientRules(
                streams,
                values.duration(GRPC_KEEPALIVE_INTERVAL),
                values.duration(GRPC_KEEPALIVE_TIMEOUT),
                values.isOn(ENABLE_GRPC_GATEWAY),
                allowList(values.list(CORS)),
                allowList(values.list(HOST_WHITELIST)),
                metrics,
                values.duration(WARNING_UNARY_REQUEST_DURATION),
                ConsoleModule.port(values),
                EurekaModule.rules(values),
                ConsulModule.rules(values),
                NacosModule.rules(values),
                ZooKeeperModule.rules(values),
                DnsModule.rules(values),
                Etcd2Module.isEnabled(values),
                tracingRules(values, problems));
    }

    private static TracingRules tracingRules(SettingValues values, List<String> problems) {
        String address = values.text(DISTRIBUTED_TRACING_ADDRESS);
        if (!address.matches("(https?://)?(\\[[0-9a-fA-F:]+]|[^\\s:/]+):\\d{1,5}")) {
            problems.add("--distributed-tracing-address is '" + address + "', must be HOST:PORT");
        }
        return new TracingRules(
                values.isOn(ENABLE_DISTRIBUTED_TRACING),
                address,
                values.text(DISTRIBUTED_TRACING_SERVICE_NAME),
                values.text(DISTRIBUTED_TRACING_INSTANCE_ID),
                values.number(DISTRIBUTED_TRACING_SAMPLING_RATE, 0, TracingRules.ALL, problems));
    }

    static AuthRules authRules(SettingValues values, List<String> problems) {
        String token = values.text(AUTH_TOKEN);
        if (!token.equals("simple") && !token.matches("jwt(,.*)?")) {
            problems.add("--auth-token is '" + token + "', must be simple, or jwt with its options");
        }
        int ttlSeconds = values.number(AUTH_TOKEN_TTL, 0, Integer.MAX_VALUE, problems);
        return new AuthRules(
                token,
                ttlSeconds == 0 ? AuthRules.DEFAULTS.tokenTtl() : Duration.ofSeconds(ttlSeconds),
                values.number(BCRYPT_COST, MIN_BCRYPT_COST, MAX_BCRYPT_COST, problems),
                new AuditRules(
                        values.text(AUDIT_LOG_PATH),
                        values.isOn(AUDIT_LOG_READS),
                        values.number(AUDIT_LOG_MAXSIZE, 1, 1 << 20, problems),
                        values.number(AUDIT_LOG_MAXBACKUP, 1, MAX_AUDIT_FILES, problems)));
    }

    /** Returns the allowed values; an empty set, which allows all, if one of them is {@code *}. */
    private static Set<String> allowList(List<String> entries) {
        return entries.contains("*") ? Set.of() : Set.copyOf(entries);
    }
}
