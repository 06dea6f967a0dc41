package io.fairlead.server.adapter.springconfig;

import java.util.List;
import java.util.function.Consumer;

/** Evaluates a Spring profile expression, such as {@code prod & (eu | !cloud)}. */
final class ProfileExpression {
    private final String text;
    private final List<String> active;
    private int position;
    private boolean isMalformed;

    private ProfileExpression(String text, List<String> active) {
        this.text = text;
        this.active = active;
    }

    /**
     * Whether the active profiles satisfy the expression.
     *
     * @param warn is told if it is malformed; {@code a & b | c} then means {@code a & (b | c)}
     * @throws LimitExceededException if it exceeds the length limit, which bounds the parser's recursion
     */
    static boolean matches(String expression, List<String> active, Consumer<String> warn) {
        SpringLimits.PROFILE_EXPRESSION.check(expression.length());
        ProfileExpression parser = new ProfileExpression(expression, active);
        boolean result = parser.parseExpression(' ');
        if (parser.isMalformed || parser.position < expression.length()) {
            warn.accept("malformed profile expression '" + expression
                    + "'; each operator needs its operands, and mixing & and | needs parentheses");
        }
        return result;
    }

    /** {@code previous} is the operator before the expression, or a space. */
    private boolean parseExpression(char previous) {
        boolean left = parseOperand();
        if (consume('&')) {
            isMalformed |= previous == '|';
            return parseExpression('&') && left;
        }
        if (consume('|')) {
            isMalformed |= previous == '&';
            return parseExpression('|') || left;
        }
        return left;
    }

    private boolean parseOperand() {
        if (consume('!')) {
            return !parseOperand();
        }
        if (consume('(')) {
            boolean inner = parseExpression(' ');
            consume(')');
            return inner;
        }
        int start = position;
        while (position < text.length() && "&|!()".indexOf(text.charAt(position)) < 0) {
            position++;
        }
        isMalformed |= position == start;
        return active.contains(text.substring(start, position).strip());
    }

    private boolean consume(char wanted) {
        skipSpaces();
        boolean found = position < text.length() && text.charAt(position) == wanted;
        position += found ? 1 : 0;
        skipSpaces();
        return found;
    }

    private void skipSpaces() {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
    }
}
