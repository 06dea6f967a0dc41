package io.fairlead.bench.load;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** An immutable set of operations with their relative weights in a workload. */
public final class Mix {
    private final int[] weights;
    private final int total;

    private Mix(int[] weights) {
        int sum = 0;
        for (int weight : weights) {
            sum = Math.addExact(sum, weight);
        }
        if (sum == 0) {
            throw new IllegalArgumentException("a mix needs at least one weight above 0");
        }
        this.weights = weights;
        this.total = sum;
    }

    /** Returns a mix that consists of a single operation. */
    public static Mix ofSingleOperation(Operation operation) {
        int[] weights = new int[Operation.typeCount()];
        weights[operation.arrayIndex()] = 1;
        return new Mix(weights);
    }

    /**
     * Parses a mix such as {@code put=20,get=80}.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static Mix parse(String text) {
        int[] weights = new int[Operation.typeCount()];
        for (String part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("'" + part + "' is not operation=weight");
            }
            Operation operation = Operation.of(part.substring(0, equals).strip());
            int weight = parseWeight(part.substring(equals + 1).strip());
            weights[operation.arrayIndex()] = weight;
        }
        return new Mix(weights);
    }

    private static int parseWeight(String text) {
        try {
            int weight = Integer.parseInt(text);
            if (weight >= 0) {
                return weight;
            }
        } catch (NumberFormatException e) {
            // Report this with the same error as a negative weight.
        }
        throw new IllegalArgumentException("weight '" + text + "' is not a number of at least 0");
    }

    /** Picks a random operation according to the weights. */
    public Operation pickOperation(SplittableRandom random) {
        int left = random.nextInt(total);
        for (Operation operation : Operation.values()) {
            left -= weights[operation.arrayIndex()];
            if (left < 0) {
                return operation;
            }
        }
        throw new AssertionError("weights do not add up to " + total);
    }

    /** Returns whether the operation has a positive weight. */
    public boolean contains(Operation operation) {
        return weights[operation.arrayIndex()] > 0;
    }

    /** Returns the operations that have a positive weight, with their weights. */
    public Map<Operation, Integer> weights() {
        Map<Operation, Integer> result = new LinkedHashMap<>();
        for (Operation operation : Operation.values()) {
            if (contains(operation)) {
                result.put(operation, weights[operation.arrayIndex()]);
            }
        }
        return result;
    }

    @Override
    public String toString() {
        Map<Operation, Integer> present = weights();
        if (present.size() == 1) {
            return present.keySet().iterator().next().label();
        }
        return present.entrySet().stream()
                .map(e -> e.getKey().label() + "=" + e.getValue())
                .collect(Collectors.joining(","));
    }
}
