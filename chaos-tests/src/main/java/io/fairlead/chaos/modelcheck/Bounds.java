package io.fairlead.chaos.modelcheck;

/**
 * The bounds of the state space that the model checker explores.
 *
 * @param voters the number of initial voters
 * @param spares the number of members that may join
 * @param messages the maximum number of messages in flight; further messages are dropped
 * @param left the remaining budget of each {@link Event}, in four bits each
 */
public record Bounds(int voters, int spares, int messages, long left) {
    private static final int BITS = 4;
    private static final int MAX_BUDGET = (1 << BITS) - 1;

    /** The events whose number is limited. Deliveries, completed writes and restarts are unlimited. */
    public enum Event {
        /** An election timeout. */
        TIMEOUT,
        /** A heartbeat timeout of a leader. */
        HEARTBEAT,
        /** A command is proposed to a leader. */
        PROPOSE,
        /** A message is lost. */
        DROP,
        /** A message is delivered, and kept to be delivered once more. */
        DUPLICATE,
        /** A member crashes, and loses its unsynced writes. */
        CRASH,
        /** A leader is asked to remove or to add a voter. */
        CHANGE
    }

    /** Returns bounds in which every limited event has a budget of zero. */
    public static Bounds of(int voters, int spares, int messages) {
        return new Bounds(voters, spares, messages, 0);
    }

    /** Returns a copy that allows an event the given number of times, at most 15. */
    public Bounds withEventBudget(Event event, int times) {
        if (times < 0 || times > MAX_BUDGET) {
            throw new IllegalArgumentException(event + " may happen 0 to " + MAX_BUDGET + " times, not " + times);
        }
        long cleared = left & ~((long) MAX_BUDGET << bitOffset(event));
        return new Bounds(voters, spares, messages, cleared | (long) times << bitOffset(event));
    }

    int remainingBudget(Event event) {
        return (int) (left >>> bitOffset(event)) & MAX_BUDGET;
    }

    boolean hasBudgetFor(Event event) {
        return remainingBudget(event) > 0;
    }

    Bounds withBudgetDecremented(Event event) {
        return withEventBudget(event, remainingBudget(event) - 1);
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is never stored outside this process.
    private static int bitOffset(Event event) {
        return event.ordinal() * BITS;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(voters + " voters");
        if (spares > 0) {
            text.append(" and ").append(spares).append(" spares");
        }
        for (Event event : Event.values()) {
            if (hasBudgetFor(event)) {
                text.append(", ")
                        .append(event.name().toLowerCase(java.util.Locale.ROOT))
                        .append(' ')
                        .append(remainingBudget(event));
            }
        }
        return text.append(", at most ")
                .append(messages)
                .append(" messages in flight")
                .toString();
    }
}
