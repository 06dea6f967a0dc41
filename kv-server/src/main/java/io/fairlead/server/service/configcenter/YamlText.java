package io.fairlead.server.service.configcenter;

import java.util.BitSet;
import java.util.Locale;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.ScannerException;

/**
 * Gives SnakeYAML a text that is already in memory. Its own reader takes quadratic time for a long value, and fails if an
 * emoji lies at the end of its buffer.
 */
public final class YamlText extends StreamReader {
    private static final int[] NO_SNIPPET = {};

    private final String text;

    /** YAML allows tabs between the tokens of a line, but the scanner does not. It sees spaces; values keep the tabs. */
    private final BitSet separatingTabs = new BitSet();

    private int index;
    private int line;
    private int column;

    private YamlText(String text) {
        super("");
        this.text = text;
        boolean isIndentation = true;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isSurrogate(c) && !isPrintable(c)) {
                forward(i);
                String problem = String.format(Locale.ROOT, "the character U+%04X is not allowed", (int) c);
                throw new ScannerException(null, null, problem, getMark());
            }
            if (c == '\t' && !isIndentation && text.charAt(i - 1) != '\\') {
                separatingTabs.set(i);
            }
            isIndentation = c == '\n' || c == '\r' || (isIndentation && (c == ' ' || c == '\t'));
        }
    }

    /** Returns a parser for a text. Its errors have a position, but do not quote the line, which may hold a secret. */
    public static ParserImpl parser(String text) {
        return new ParserImpl(new YamlText(text), new LoaderOptions());
    }

    @Override
    public Mark getMark() {
        return new Mark("the document", index, line, column, NO_SNIPPET, 0);
    }

    @Override
    public void forward(int length) {
        for (int end = Math.min(text.length(), index + length); index < end; index++) {
            char c = text.charAt(index);
            if (c == '\n'
                    || c == '\u0085'
                    || c == '\u2028'
                    || c == '\u2029'
                    || (c == '\r' && peek(1) != '\n' && peek(1) != 0)) {
                line++;
                column = 0;
            } else if (c != '\uFEFF' && !Character.isLowSurrogate(c)) {
                column++;
            }
        }
    }

    @Override
    public int peek() {
        return peek(0);
    }

    @Override
    public int peek(int offset) {
        int at = index + offset;
        return at >= text.length() ? 0 : separatingTabs.get(at) ? ' ' : text.charAt(at);
    }

    @Override
    public String prefix(int length) {
        return text.substring(index, Math.min(text.length(), index + length));
    }

    @Override
    public String prefixForward(int length) {
        String prefix = prefix(length);
        forward(length);
        return prefix;
    }

    @Override
    public int getColumn() {
        return column;
    }

    @Override
    public int getIndex() {
        return index;
    }

    @Override
    public int getLine() {
        return line;
    }
}
