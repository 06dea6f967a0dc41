package io.fairlead.chaos.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A resumable backtracking search for a linearization of one partition.
 *
 * <p>Events form a linked list: nodes {@code 0..n-1} are invocations, {@code n..2n-1} are responses, and {@code 2n} is
 * the head. An operation with an unknown outcome has no response, so it may take effect at any time after its
 * invocation, or never. States are numbered in the order of their discovery.
 */
final class PartitionSearch<S, I, O> {
    enum Result {
        LEGAL,
        ILLEGAL,
        UNDECIDED
    }

    private static final int ILLEGAL_STATE = -1;

    private final Model<S, I, O> model;
    private final List<Operation<I, O>> operations;
    private final int n;
    private final int head;
    private final int[] next;
    private final int[] previous;
    private final boolean[] readOnly;
    private final boolean[] unknown;
    private final int[] sameAsEarlier;

    private final Map<S, Integer> stateNumbers = new HashMap<>();
    private final List<S> states = new ArrayList<>();
    private final VisitedStateSet visited;

    private final long[] placed;
    private int firstGap;
    private int lastPlaced;
    private final int[] stack;
    private final int[] stackStates;
    private int depth;
    private int state;
    private int remaining;
    private int entry;
    private long steps;

    private int longest = -1;
    private int[] longestStack = new int[0];

    /**
     * Prepares a search.
     *
     * @param equivalenceKey returns equal keys for operations with an unknown outcome that are interchangeable; operations with
     *     equal inputs always are
     */
    PartitionSearch(Model<S, I, O> model, List<Operation<I, O>> unordered, Function<I, Object> equivalenceKey) {
        this.model = model;
        operations = new ArrayList<>(unordered);
        operations.sort((a, b) -> Long.compare(a.invokedAt(), b.invokedAt()));
        n = operations.size();
        head = 2 * n;
        next = new int[2 * n + 1];
        previous = new int[2 * n + 1];
        readOnly = new boolean[n];
        unknown = new boolean[n];
        sameAsEarlier = new int[n];
        placed = new long[(n + 63) >>> 6];
        stack = new int[n];
        stackStates = new int[n];
        visited = new VisitedStateSet();
        classifyOperations(equivalenceKey);
        linkEvents();
        state = internState(model.initial());
        entry = next[head];
    }

    private void classifyOperations(Function<I, Object> equivalenceKey) {
        Map<Object, Integer> latestUnknown = new HashMap<>();
        for (int i = 0; i < n; i++) {
            Operation<I, O> operation = operations.get(i);
            unknown[i] = operation.outcome() == Operation.Outcome.UNKNOWN;
            O output = operation.output();
            readOnly[i] = output != null && model.isReadOnly(operation.input(), output);
            sameAsEarlier[i] = -1;
            if (unknown[i]) {
                Integer earlier = latestUnknown.put(equivalenceKey.apply(operation.input()), i);
                sameAsEarlier[i] = earlier == null ? -1 : earlier;
            } else {
                remaining++;
            }
        }
    }

    /**
     * Links the invocations and responses in time order. At equal times invocations come first, because intervals are
     * closed.
     */
    private void linkEvents() {
        List<Integer> nodes = new ArrayList<>();
        for (int i = 0; i < n; i++) {
            nodes.add(i);
            if (!unknown[i]) {
                nodes.add(n + i);
            }
        }
        nodes.sort((a, b) -> {
            int byTime = Long.compare(eventTime(a), eventTime(b));
            return byTime != 0 ? byTime : Boolean.compare(a >= n, b >= n);
        });
        int last = head;
        for (int node : nodes) {
            next[last] = node;
            previous[node] = last;
            last = node;
        }
        next[last] = head;
        previous[head] = last;
    }

    private long eventTime(int node) {
        return node < n
                ? operations.get(node).invokedAt()
                : operations.get(node - n).returnedAt();
    }

    long searchStepCount() {
        return steps;
    }

    /** Returns whether the search has reached its memory limit and cannot continue. */
    boolean isOutOfMemory() {
        return visited.isFull();
    }

    /** Continues the search for at most {@code budget} more steps. */
    Result searchWithinBudget(long budget) {
        long limit = steps + budget;
        while (remaining > 0) {
            if (steps++ >= limit || visited.isFull()) {
                return Result.UNDECIDED;
            }
            if (entry < n) {
                if (!tryLinearize(entry)) {
                    entry = next[entry];
                }
            } else if (!backtrack()) {
                return Result.ILLEGAL;
            }
        }
        return Result.LEGAL;
    }

    /**
     * Appends an operation to the linearization, unless the model rejects it or the resulting search state was already
     * visited.
     */
    private boolean tryLinearize(int call) {
        int earlier = sameAsEarlier[call];
        if (earlier >= 0 && (placed[earlier >>> 6] & (1L << earlier)) == 0) {
            return false; // An interchangeable operation that was invoked earlier must be tried first.
        }
        int after = stateAfterOperation(state, call);
        if (after == ILLEGAL_STATE || (unknown[call] && after == state)) {
            return false; // Skip an illegal operation, or one with an unknown outcome that changes nothing.
        }
        markLinearized(call);
        if (!readOnly[call] && !visited.add(placed, firstGap, lastPlaced, after)) {
            unmarkLinearized(call);
            return false;
        }
        stack[depth] = call;
        stackStates[depth] = state;
        depth++;
        state = after;
        unlinkEvent(call);
        if (!unknown[call]) {
            unlinkEvent(n + call);
            remaining--;
        }
        entry = next[head];
        return true;
    }

    /**
     * Backtracks after the search has reached the response of an operation that is not linearized yet. Continues past
     * reads, because a legal read never causes a dead end. Returns false if no choice is left to undo.
     */
    private boolean backtrack() {
        if (depth > longest) {
            longest = depth;
            longestStack = Arrays.copyOf(stack, depth);
        }
        while (depth > 0) {
            depth--;
            int call = stack[depth];
            state = stackStates[depth];
            unmarkLinearized(call);
            if (!unknown[call]) {
                relinkEvent(n + call);
                remaining++;
            }
            relinkEvent(call);
            if (!readOnly[call]) {
                entry = next[call];
                return true;
            }
        }
        return false;
    }

    private void markLinearized(int call) {
        int word = call >>> 6;
        placed[word] |= 1L << call;
        lastPlaced = Math.max(lastPlaced, word + 1);
        while (firstGap < lastPlaced && placed[firstGap] == -1L) {
            firstGap++;
        }
    }

    private void unmarkLinearized(int call) {
        int word = call >>> 6;
        placed[word] &= ~(1L << call);
        firstGap = Math.min(firstGap, word);
        while (lastPlaced > 0 && placed[lastPlaced - 1] == 0) {
            lastPlaced--;
        }
    }

    private void unlinkEvent(int node) {
        next[previous[node]] = next[node];
        previous[next[node]] = previous[node];
    }

    private void relinkEvent(int node) {
        next[previous[node]] = node;
        previous[next[node]] = node;
    }

    private int stateAfterOperation(int from, int call) {
        Operation<I, O> operation = operations.get(call);
        S after = model.step(states.get(from), operation.input(), operation.output());
        return after == null ? ILLEGAL_STATE : internState(after);
    }

    private int internState(S value) {
        Integer known = stateNumbers.putIfAbsent(value, states.size());
        if (known != null) {
            return known;
        }
        states.add(value);
        return states.size() - 1;
    }

    /** Returns a valid order of all operations or, if none was found, the longest valid prefix. */
    List<Operation<I, O>> linearizationOrder() {
        int length = remaining == 0 ? depth : longestStack.length;
        List<Operation<I, O>> order = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            order.add(operations.get(remaining == 0 ? stack[i] : longestStack[i]));
        }
        return order;
    }
}
