package io.fairlead.server.adapter.springconfig;

import java.util.List;

/** Evaluates a Spring profile expression, such as {@code prod & (eu | !cloud)}. */
final class ProfileExpression {
    private final String text;
    private final List<String> active;
    private int position;

    private ProfileExpression(String text, List<String> active) {
        this.text = text;
        this.active = active;
    }

    /**
     * Whether the active profiles satisfy the expression.
     *
     * @throws IllegalArgumentException if it is malformed
     * @throws LimitExceededException if it exceeds the length limit, which bounds the parser's recursion
     */
    static boolean matches(String expression, List<String> active) {
        SpringLimits.PROFILE_EXPRESSION.check(expression.length());
        ProfileExpression parser = new ProfileExpression(expression, active);
        boolean result = parser.parseExpression();
        if (parser.position < expression.length()) {
            throw parser.malformed();
        }
        return result;
    }

    private boolean parseExpression() {
        boolean result = parseOperand();
        boolean isConjunction = false;
        while (consume('&')) {
            isConjunction = true;
            result &= parseOperand();
        }
        while (!isConjunction && consume('|')) {
            result |= parseOperand();
        }
        if (position < text.length() && text.charAt(position) != ')') {
            throw malformed();
        }
        return result;
    }

    private IllegalArgumentException malformed() {
        return new IllegalArgumentException("malformed profile expression '" + text
                + "'; each operator needs its operands, and mixing & and | needs parentheses");
    }

    private boolean parseOperand() {
        if (consume('!')) {
            return !parseOperand();
        }
        if (consume('(')) {
            boolean inner = parseExpression();
            consume(')');
            return inner;
        }
        int start = position;
        while (position < text.length() && "&|!()".indexOf(text.charAt(position)) < 0) {
            position++;
        }
        if (position == start) {
            throw malformed();
        }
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
