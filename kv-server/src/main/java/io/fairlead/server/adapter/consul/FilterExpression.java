package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A parsed {@code ?filter=} expression, such as {@code Service.Meta.version == "2" and "green" in Service.Tags}.
 * Regular expressions use Go's syntax and run in linear time. The effort of all matches of one instance is limited.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class FilterExpression {
    private static final Pattern TOKEN = Pattern.compile(
            "\\s*(?:(\\()|(\\))|(==|!=)|\"((?:[^\"\\\\]|\\\\.)*+)\"|`([^`]*)`|([^\\s()=!\"`\\[]+(?:\\[\"[^\"]*\"])?))");

    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d{1,4},)?(\\d{1,4}),?}");
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z-]*i");
    /** The characters whose case RE2/J would fold forever, and the syntax that can put them into a range. */
    private static final Pattern UNFOLDABLE =
            Pattern.compile("[\u1c80-\u1c8f]|-[^\\x00-\u1c7f]|-\\\\[^\\x00-\u1c7f]|\\\\x\\{");

    private static final int MAX_QUICK_LENGTH = 1024;
    private static final long ELEMENT_STEPS = 4;

    private final Predicate<JsonNode> condition;
    private long patternSize;
    private long steps;

    private FilterExpression(String text) {
        condition = text.isEmpty() ? any -> true : new Parser(tokenize(text)).parse();
    }

    /** Parses the filter of a request; without one, everything matches. */
    static FilterExpression of(RequestFields query) {
        return new FilterExpression(query.find("filter").orElse(""));
    }

    /** Whether the filter of a request may take long even for a few entries. This does not parse it. */
    static boolean isCostly(RequestFields query) {
        String text = query.find("filter").orElse("");
        return text.length() > MAX_QUICK_LENGTH || text.contains("matches");
    }

    /** Accounts for work before it is done. */
    private void spend(long more) {
        steps += more;
        ConsulResponses.check(ConsulLimits.FILTER_STEPS, steps);
    }

    boolean matches(JsonNode one) {
        return condition.test(one);
    }

    /** A token of an expression. A quoted token is never an operator. */
    private record Token(String text, boolean isQuoted) {}

    private static List<Token> tokenize(String text) {
        ConsulResponses.check(ConsulLimits.FILTER_LENGTH, text.length());
        List<Token> tokens = new ArrayList<>();
        Matcher matcher = TOKEN.matcher(text);
        int end = 0;
        while (end < text.length()) {
            ConsulResponses.check(ConsulLimits.FILTER_TOKENS, tokens.size() + 1L);
            if (!matcher.region(end, text.length()).lookingAt()) {
                throw syntaxError("syntax error at '" + text.substring(end, Math.min(text.length(), end + 100)) + "'");
            }
            boolean isQuoted = matcher.group(4) != null || matcher.group(5) != null;
            String quoted = matcher.group(4) != null
                    ? matcher.group(4).replaceAll("\\\\(.)", "$1")
                    : String.valueOf(matcher.group(5));
            tokens.add(new Token(isQuoted ? quoted : matcher.group().strip(), isQuoted));
            end = matcher.end();
        }
        return tokens;
    }

    private static WebException syntaxError(String reason) {
        return new WebException(400, "Failed to create boolean expression evaluator: " + reason);
    }

    /** Parses with Consul's operator precedence, from lowest to highest: {@code or}, {@code and}, {@code not}. */
    private final class Parser {
        private final List<Token> tokens;
        private int next;
        private int depth;

        Parser(List<Token> tokens) {
            this.tokens = tokens;
        }

        Predicate<JsonNode> parse() {
            Predicate<JsonNode> whole = parseOr();
            if (next < tokens.size()) {
                throw syntaxError(
                        "unexpected input after '" + tokens.get(next - 1).text() + "'");
            }
            return whole;
        }

        private boolean accept(String operator) {
            boolean isNext = next < tokens.size()
                    && !tokens.get(next).isQuoted()
                    && tokens.get(next).text().equals(operator);
            next += isNext ? 1 : 0;
            return isNext;
        }

        private Token nextToken(String what) {
            if (next == tokens.size()) {
                throw syntaxError("expected " + what + " at the end of the expression");
            }
            return tokens.get(next++);
        }

        private Predicate<JsonNode> parseOr() {
            Predicate<JsonNode> one = parseAnd();
            while (accept("or")) {
                one = one.or(parseAnd());
            }
            return one;
        }

        private Predicate<JsonNode> parseAnd() {
            Predicate<JsonNode> one = parseUnary();
            while (accept("and")) {
                one = one.and(parseUnary());
            }
            return one;
        }

        private Predicate<JsonNode> parseUnary() {
            if (accept("not")) {
                return nested(this::parseUnary).negate();
            }
            if (accept("(")) {
                Predicate<JsonNode> inner = nested(this::parseOr);
                if (!accept(")")) {
                    throw syntaxError("missing closing parenthesis");
                }
                return inner;
            }
            return parseComparison();
        }

        private Predicate<JsonNode> nested(Supplier<Predicate<JsonNode>> parser) {
            ConsulResponses.check(ConsulLimits.FILTER_DEPTH, ++depth);
            Predicate<JsonNode> inner = parser.get();
            depth--;
            return inner;
        }

        private Predicate<JsonNode> parseComparison() {
            Token first = nextToken("a field or a value");
            if (accept("==")) {
                return equal(first.text(), nextToken("a value").text());
            }
            if (accept("!=")) {
                return equal(first.text(), nextToken("a value").text()).negate();
            }
            if (accept("is")) {
                boolean isNot = accept("not");
                if (!accept("empty")) {
                    throw syntaxError("expected 'empty' after 'is'");
                }
                Predicate<JsonNode> empty = field(first.text(), Parser::isEmpty);
                return isNot ? empty.negate() : empty;
            }
            boolean isNot = accept("not");
            Predicate<JsonNode> found;
            if (accept("in")) {
                found = contains(nextToken("a field").text(), first.text());
            } else if (accept("contains")) {
                found = contains(first.text(), nextToken("a value").text());
            } else if (accept("matches")) {
                found = matchesPattern(first.text(), nextToken("a pattern").text());
            } else {
                throw syntaxError(
                        "expected an operator (==, !=, in, contains, matches, is) after '" + first.text() + "'");
            }
            return isNot ? found.negate() : found;
        }

        private Predicate<JsonNode> equal(String field, String value) {
            return field(field, found -> hasElement(found, value));
        }

        private boolean hasElement(JsonNode found, String value) {
            return elements(found).map(JsonNode::asText).anyMatch(text -> {
                spend(ELEMENT_STEPS + Math.min(text.length(), value.length()) / 16);
                return text.equals(value);
            });
        }

        private static Stream<JsonNode> elements(JsonNode found) {
            return found.isArray() ? found.valueStream() : Stream.of(found);
        }

        private Predicate<JsonNode> matchesPattern(String field, String text) {
            ConsulResponses.check(ConsulLimits.PATTERN_LENGTH, text.length());
            long size = expandedSize(text);
            patternSize += size;
            ConsulResponses.check(ConsulLimits.PATTERN_SIZE, patternSize);
            if (IGNORES_CASE.matcher(text).find() && UNFOLDABLE.matcher(text).find()) {
                throw syntaxError(
                        "a pattern that ignores case cannot contain \\x{...}, U+1C80 to U+1C8F, or a range that ends above them");
            }
            try {
                var pattern = com.google.re2j.Pattern.compile(text);
                return field(
                        field,
                        found -> elements(found).map(JsonNode::asText).anyMatch(one -> {
                            spend(ELEMENT_STEPS + size * (one.length() + 1));
                            return pattern.matcher(one).find();
                        }));
            } catch (com.google.re2j.PatternSyntaxException e) {
                throw syntaxError(String.valueOf(e.getMessage()));
            }
        }

        /** An upper bound that needs no parser: what may repeat a group is taken to repeat all that precedes it. */
        private static long expandedSize(String pattern) {
            long size = 0;
            int end = 0;
            Matcher repetition = REPETITION.matcher(pattern);
            while (repetition.find() && size <= ConsulLimits.PATTERN_SIZE.max()) {
                long count = Math.max(1, Long.parseLong(repetition.group(1)));
                int start = repetition.start();
                // An E can end an empty quotation that follows a group.
                boolean mayRepeatGroup = start > 0 && ")}*+?E".indexOf(pattern.charAt(start - 1)) >= 0;
                size += repetition.end() - end;
                size = mayRepeatGroup ? size * count : size + count;
                end = repetition.end();
            }
            return size + pattern.length() - end;
        }

        private static boolean isEmpty(JsonNode node) {
            return node.isContainerNode() ? node.isEmpty() : node.asText().isEmpty();
        }

        private Predicate<JsonNode> contains(String field, String value) {
            return field(field, within -> {
                if (within.isContainerNode()) {
                    return within.isObject() ? within.has(value) : hasElement(within, value);
                }
                spend(within.asText().length() * (1L + value.length() / 4));
                return within.asText().contains(value);
            });
        }

        /** Applies a test to a field. {@code Meta.version} and {@code Meta["version"]} are the same. */
        private Predicate<JsonNode> field(String field, Predicate<JsonNode> test) {
            List<String> parts =
                    List.of(field.replace("[\"", ".").replace("\"]", "").split("\\.", -1));
            ConsulResponses.check(ConsulLimits.FILTER_DEPTH, parts.size());
            return json -> {
                JsonNode found = json;
                for (String part : parts) {
                    found = found.isArray()
                            ? ConsulCatalogJson.array()
                                    .addAll(found.valueStream()
                                            .flatMap(one -> elements(one.path(part)))
                                            .toList())
                            : found.path(part);
                    spend(1 + (found.isArray() ? ELEMENT_STEPS * found.size() : 0));
                }
                return test.test(found);
            };
        }
    }
}
