package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.service.secrets.KeyFile;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** The options for encrypted values. */
public final class SecretOptions {
    private static final Option KEY_FILE = Option.of(
            "encrypt-key-file",
            ValueType.TEXT,
            "",
            "File with the keys for {cipher} values, one per line, like encrypt.key of a Spring Cloud Config Server."
                    + " The first key encrypts, and all keys decrypt. Changes apply without a restart.");
    private static final Option SALT = Option.of(
            "encrypt-salt",
            ValueType.TEXT,
            "deadbeef",
            "Hexadecimal salt of the keys for {cipher} values, like encrypt.salt of a Spring Cloud Config Server.");

    static final List<Option> ALL = List.of(KEY_FILE, SALT);

    private SecretOptions() {}

    static void validate(OptionValues values, List<String> problems) {
        if (!values.text(SALT).matches("(?:\\p{XDigit}{2})++")) {
            problems.add("--" + SALT.label() + " must be an even number of hexadecimal digits, such as deadbeef");
            return;
        }
        try {
            var unused = open(values);
        } catch (IllegalArgumentException e) {
            // The value is not quoted, because it may be the key instead of a path.
            problems.add("cannot use the file that --" + KEY_FILE.label() + " names: " + e.getMessage());
        }
    }

    /** Opens the key file, which all adapters share. */
    public static KeyFile open(OptionValues values) {
        String path = values.text(KEY_FILE);
        return path.isEmpty()
                ? KeyFile.NONE
                : KeyFile.open(Path.of(path), HexFormat.of().parseHex(values.text(SALT)));
    }
}
