package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.adapter.consul.FilterFields.FieldType;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.common.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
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
            "\\s*(?:(\\()|(\\))|(==|!=)|\"((?:[^\"\\\\]|\\\\.)*+)\"|`([^`]*)`|([^\\s()=!\"`\\[]+(?:\\[(?:\"[^\"]*\"|`[^`]*`)][^\\s()=!\"`\\[]*+)*+))");
    private static final Pattern SELECTOR_PART = Pattern.compile("\\[\"([^\"]*)\"]|\\[`([^`]*)`]|(?:^|\\.)([^.\\[]*)");

    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d{1,4},)?(\\d{1,4}),?}");
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z-]*i");
    /** The characters whose case RE2/J would fold forever, and the syntax that can put them into a range. */
    private static final Pattern UNFOLDABLE =
            Pattern.compile("[\u1c80-\u1c8f]|-[^\\x00-\u1c7f]|-\\\\[^\\x00-\u1c7f]|\\\\x\\{");

    private static final Set<String> SERVICE_NAMES =
            Set.of("Service", "Service.Service", "ServiceName", "Checks.ServiceName");
    private static final int MAX_QUICK_LENGTH = 1024;
    private static final long ELEMENT_STEPS = 4;

    private final Predicate<JsonNode> condition;
    private long patternSize;
    private long steps;

    /** Parses a filter for the entries at a path. */
    FilterExpression(String text, String path) {
        condition = text.isEmpty() ? any -> true : new Parser(tokenize(text), FilterFields.ofPath(path)).parse();
    }

    /** Parses the filter of a request; without one, everything matches. */
    static FilterExpression of(WebRequest request) {
        return new FilterExpression(request.query().find("filter").orElse(""), request.path());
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

    /** One name in a selector. A key of a map may be absent, whereas an absent field has its zero value. */
    private record Step(String name, boolean isKey) {}

    private record Selector(String text, List<Step> path, FieldType type) {
        Selector refuse(String operator, FieldType... unsuitable) {
            if (List.of(unsuitable).contains(type)) {
                throw syntaxError("Invalid match operator \"" + operator + "\" for selector \"" + text + "\"");
            }
            return this;
        }
    }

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
            String quoted = matcher.group(4) != null ? unescape(matcher.group(4)) : String.valueOf(matcher.group(5));
            tokens.add(new Token(isQuoted ? quoted : matcher.group().strip(), isQuoted));
            end = matcher.end();
        }
        return tokens;
    }

    /** Go's escapes are nearly those of JSON. Any other escaped character stands for itself. */
    private static String unescape(String quoted) {
        try {
            return Json.MAPPER.readValue('"' + quoted + '"', String.class);
        } catch (JsonProcessingException e) {
            return quoted.replaceAll("\\\\(.)", "$1");
        }
    }

    private static WebException syntaxError(String reason) {
        return new WebException(400, "Failed to create boolean expression evaluator: " + reason);
    }

    /** Parses with Consul's operator precedence, from lowest to highest: {@code or}, {@code and}, {@code not}. */
    private final class Parser {
        private final List<Token> tokens;
        private final FilterFields fields;
        private int next;
        private int depth;

        Parser(List<Token> tokens, FilterFields fields) {
            this.fields = fields;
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
                return equal(select(first), nextToken("a value").text(), false);
            }
            if (accept("!=")) {
                return equal(select(first), nextToken("a value").text(), true);
            }
            if (accept("is")) {
                boolean isNot = accept("not");
                if (!accept("empty")) {
                    throw syntaxError("expected 'empty' after 'is'");
                }
                Selector field = select(first).refuse("Is Empty", FieldType.NUMBER, FieldType.BOOLEAN);
                return test(field, isNot, true, Parser::isEmpty);
            }
            boolean isNot = accept("not");
            if (accept("in")) {
                return contains(select(nextToken("a field")), first.text(), isNot);
            }
            if (accept("contains")) {
                return contains(select(first), nextToken("a value").text(), isNot);
            }
            if (accept("matches")) {
                return matchesPattern(select(first), nextToken("a pattern").text(), isNot);
            }
            throw syntaxError("expected an operator (==, !=, in, contains, matches, is) after '" + first.text() + "'");
        }

        /** Resolves a selector. {@code Meta.version} and {@code Meta["version"]} are the same. */
        private Selector select(Token token) {
            List<String> names = SELECTOR_PART
                    .matcher(token.text())
                    .results()
                    .map(part -> Objects.requireNonNullElse(
                            part.group(3), part.group(1) == null ? part.group(2) : part.group(1)))
                    .toList();
            ConsulResponses.check(ConsulLimits.FILTER_DEPTH, names.size());
            List<Step> path = new ArrayList<>();
            FilterFields field = fields;
            for (String name : names) {
                path.add(new Step(name, field.type() == FieldType.MAP));
                field = field.get(name);
                if (field == null) {
                    throw syntaxError("Selector \"" + token.text() + "\" is not valid");
                }
            }
            return new Selector(token.text(), path, field.type());
        }

        private Predicate<JsonNode> equal(Selector field, String value, boolean isNot) {
            field.refuse("Equal", FieldType.OBJECT, FieldType.MAP);
            if (field.type == FieldType.NUMBER && value.matches("[-+]?\\d{1,18}")) {
                long number = Long.parseLong(value);
                return test(field, isNot, false, found -> found.asLong() == number);
            }
            if (field.type == FieldType.BOOLEAN && value.matches("[01tTfF]|true|True|TRUE|false|False|FALSE")) {
                boolean isTrue = value.matches("[1tT].*");
                return test(field, isNot, false, found -> found.asBoolean() == isTrue);
            }
            if (field.type == FieldType.NUMBER || field.type == FieldType.BOOLEAN) {
                throw syntaxError("Failed to coerce value \"" + value + "\" for selector \"" + field.text + "\"");
            }
            if (SERVICE_NAMES.contains(field.text) && value.equals(value.toUpperCase(Locale.ROOT))) {
                // Filters that were written for earlier releases have Eureka's application names in upper case.
                return test(field, isNot, false, found -> found.asText("").equalsIgnoreCase(value));
            }
            return test(field, isNot, false, found -> hasElement(found, value));
        }

        private boolean hasElement(JsonNode found, String value) {
            return elements(found).map(element -> element.asText("")).anyMatch(text -> {
                spend(ELEMENT_STEPS + Math.min(text.length(), value.length()) / 16);
                return text.equals(value);
            });
        }

        private static Stream<JsonNode> elements(JsonNode found) {
            return found.isArray() ? found.valueStream() : Stream.of(found);
        }

        private Predicate<JsonNode> matchesPattern(Selector field, String text, boolean isNot) {
            field.refuse("Matches", FieldType.OBJECT, FieldType.MAP);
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
                return test(
                        field,
                        isNot,
                        false,
                        found -> elements(found)
                                .map(element -> element.asText(""))
                                .anyMatch(one -> {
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
            return node.isContainerNode() ? node.isEmpty() : node.asText("").isEmpty();
        }

        private Predicate<JsonNode> contains(Selector field, String value, boolean isNot) {
            return test(
                    field.refuse("In", FieldType.OBJECT, FieldType.NUMBER, FieldType.BOOLEAN), isNot, false, within -> {
                        if (within.isContainerNode()) {
                            return within.isObject() ? within.has(value) : hasElement(within, value);
                        }
                        spend(within.asText("").length() * (1L + value.length() / 4));
                        return within.asText("").contains(value);
                    });
        }

        /**
         * Applies a test to a field. In a list of objects it is enough that one passes, also if the test is negated:
         * {@code Checks.Status != passing} selects the entries that have a check in another state.
         *
         * @param ifAbsent the result of the test for a key that a map does not have
         */
        private Predicate<JsonNode> test(Selector field, boolean isNot, boolean ifAbsent, Predicate<JsonNode> test) {
            return json -> anyAt(json, field.path, isNot ? test.negate() : test, ifAbsent != isNot);
        }

        private boolean anyAt(JsonNode json, List<Step> path, Predicate<JsonNode> test, boolean ifAbsent) {
            spend(1);
            if (path.isEmpty()) {
                return test.test(json);
            }
            if (json.isArray()) {
                spend(ELEMENT_STEPS * json.size());
                return json.valueStream().anyMatch(one -> anyAt(one, path, test, ifAbsent));
            }
            Step step = path.get(0);
            return (step.isKey && !json.has(step.name))
                    ? ifAbsent
                    : anyAt(json.path(step.name), path.subList(1, path.size()), test, ifAbsent);
        }
    }
}
