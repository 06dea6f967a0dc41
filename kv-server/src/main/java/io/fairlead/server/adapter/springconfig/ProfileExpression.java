package io.fairlead.server.adapter.springconfig;

import java.util.List;

/**
 * Evaluates a Spring profile expression, such as {@code prod & (eu | !cloud)}. Operators are right-associative, so
 * {@code a & b | c} means {@code a & (b | c)}; Spring requires parentheses there.
 */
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
     * @throws LimitExceededException if it exceeds the length limit, which bounds the parser's recursion
     */
    static boolean matches(String expression, List<String> active) {
        SpringLimits.PROFILE_EXPRESSION.check(expression.length());
        return new ProfileExpression(expression.replace(" ", ""), active).parseExpression();
    }

    private boolean parseExpression() {
        boolean left = parseOperand();
        if (consume('&')) {
            boolean right = parseExpression();
            return left && right;
        }
        if (consume('|')) {
            boolean right = parseExpression();
            return left || right;
        }
        return left;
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
        return active.contains(text.substring(start, position));
    }

    private boolean consume(char wanted) {
        boolean found = position < text.length() && text.charAt(position) == wanted;
        position += found ? 1 : 0;
        return found;
    }
}
