package io.fairlead.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.adapter.dns.DnsModule;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.dns.DnsRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests the help text, the flag reference, and the lookup of option names. */
class HelpTextTest {
    private static final Path PAGE = Path.of("../docs/reference/flags.md");

    /** If this test fails, copy the tables from the failure message into {@code docs/reference/flags.md}. */
    @Test
    void flag_reference_contains_the_generated_tables() throws IOException {
        assertThat(Files.readString(PAGE)).contains(FlagReference.tables());
    }

    @ParameterizedTest
    @EnumSource(Program.class)
    @Tag("extended")
    void help_names_every_setting(Program program) {
        for (Option setting : OptionTable.ALL) {
            assertThat(HelpText.help(program)).contains(setting.label());
        }
    }

    @Test
    void help_lists_each_option_under_the_heading_of_its_group() {
        assertThat(HelpText.help(Program.KV_SERVER))
                .containsSubsequence(
                        "\nMember and listen addresses:\n  --name TEXT  (default: default)\n",
                        "\nProtocol adapters and console:\n",
                        "\n  --dns-port N  (default: 0)\n",
                        "\nService registry:\n",
                        "\nLogging:\n",
                        "  --warning-unary-request-duration DURATION",
                        "\nDistributed tracing:\n");
    }

    @ParameterizedTest
    @EnumSource(Program.class)
    void help_lines_have_at_most_100_characters(Program program) {
        assertThat(HelpText.help(program).lines()).allMatch(line -> line.length() <= 100);
    }

    @Test
    void option_names_are_unique() {
        assertThat(OptionTable.ALL).extracting(Option::label).doesNotHaveDuplicates();
    }

    @Test
    void adapter_receives_the_values_of_its_options() {
        ServerConfig config = Settings.parse("--dns-port=5353");

        assertThat(config.adapterOptions()).containsExactly(Map.entry("dns-port", "5353"));
        assertThat(DnsModule.rules(AdapterContext.optionsOf(config))).isEqualTo(new DnsRules(5353, ""));
    }

    @Test
    void version_output_matches_the_etcd_format() {
        assertThat(HelpText.version(Program.ETCD))
                .matches("(?s)etcd Version: 3\\.\\d+\\.\\d+\nGit SHA: .*\nGo OS/Arch: .+\n");
    }

    @ParameterizedTest
    @FieldSource("io.fairlead.server.settings.OptionTable#ALL")
    void default_values_are_valid_for_their_option_type(Option setting) {
        for (Program program : Program.values()) {
            String value = program.defaultOf(setting);
            assertThat(value.isEmpty() || setting.type().isValid(value)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "experimental-compaction-batch-limit, COMPACTION_BATCH_LIMIT",
        "experimental-initial-corrupt-check, INITIAL_CORRUPT_CHECK",
        "DATA_DIR, DATA_DIR",
        "client-transport-security.client-cert-auth, CLIENT_CERT_AUTH",
        "peer-transport-security.allowed-cn, PEER_CERT_ALLOWED_CN",
        "socket-options.reuse-port, SOCKET_REUSE_PORT",
    })
    void deprecated_and_config_file_option_names_are_recognized(String name, Setting setting) {
        assertThat(SettingNames.find(name)).contains(setting);
    }

    @ParameterizedTest
    @CsvSource({
        "data-dri, DATA_DIR",
        "datadir, DATA_DIR",
        "listen-client-url, LISTEN_CLIENT_URLS",
        "experimental-max-learner, MAX_LEARNERS",
        "client-transport-security.cert-fiel, CERT_FILE",
        "qwertyuiop,"
    })
    void misspelled_option_gets_the_nearest_name_as_suggestion(String input, Setting expected) {
        assertThat(SettingNames.nearest(input).orElse(null)).isEqualTo(expected);
    }
}
