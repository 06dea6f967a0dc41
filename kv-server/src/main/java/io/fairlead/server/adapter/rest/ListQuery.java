package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.service.registry.RegistryLimits;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parameters that all paged lists share. A list is filtered, then counted by state, then sorted and cut. */
record ListQuery(RequestFields fields, List<String> words, int offset, int limit) {
    private static final Pattern SPACES = Pattern.compile("(?U)\\s+");

    static ListQuery of(WebRequest request) {
        RequestFields query = request.query();
        return new ListQuery(
                query,
                SPACES.splitAsStream(query.find("q").orElse("").toLowerCase(Locale.ROOT))
                        .filter(word -> !word.isEmpty())
                        .distinct()
                        .toList(),
                (int) query.number("offset", 0, 0, Integer.MAX_VALUE),
                (int) query.number("limit", 100, 1, RegistryLimits.HISTORY_EVENTS.max()));
    }

    /** The namespace of a request; empty for all. */
    static Optional<String> namespaceOf(WebRequest request) {
        boolean isEverywhere = request.query().isEnabled("allNamespaces");
        if (isEverywhere && request.query().find("namespace").isPresent()) {
            throw new WebException(400, "give either 'namespace' or 'allNamespaces', not both");
        }
        return isEverywhere ? Optional.empty() : Optional.of(RegistryRoutes.namespaceOf(request));
    }

    /** Whether each word of the search occurs in one of the texts. */
    boolean matches(String... texts) {
        return words.isEmpty()
                || words.stream().allMatch(String.join(" ", texts).toLowerCase(Locale.ROOT)::contains);
    }

    Optional<String> choice(String name, Collection<String> values) {
        Optional<String> value = fields.find(name);
        if (value.isPresent() && !values.contains(value.get())) {
            throw new WebException(
                    400,
                    name + " must be one of " + String.join(", ", new TreeSet<>(values)) + ", not '"
                            + RegistryJson.excerpt(value.get()) + "'");
        }
        return value;
    }

    /** The order that {@code sort} names. A leading minus reverses it. */
    <T> Comparator<T> order(String defaultName, Map<String, Comparator<T>> orders) {
        Map<String, Comparator<T>> all = new HashMap<>(orders);
        orders.forEach((name, order) -> all.put("-" + name, order.reversed()));
        return Objects.requireNonNull(all.get(choice("sort", all.keySet()).orElse(defaultName)));
    }

    /** Selects the items of {@code group}, and puts the first names of all {@code groups} into the response. */
    <T> Stream<T> inGroup(ObjectNode response, List<T> items, Function<T, String> groupOf) {
        items.stream()
                .map(groupOf)
                .distinct()
                .sorted()
                .limit(RegistryLimits.HISTORY_EVENTS.max())
                .forEach(response.putArray("groups")::add);
        return fields.find("group")
                .map(group -> items.stream().filter(item -> groupOf.apply(item).equals(group)))
                .orElseGet(items::stream);
    }

    /** Returns a page of the items in the wanted state, and puts {@code counts} and {@code total} into the response. */
    <T> List<T> page(
            ObjectNode response, List<T> items, List<String> states, BiPredicate<T, String> isIn, Comparator<T> order) {
        ObjectNode counts = response.putObject("counts");
        states.forEach(state -> counts.put(
                state, items.stream().filter(item -> isIn.test(item, state)).count()));
        List<T> found = choice("state", states)
                .map(state ->
                        items.stream().filter(item -> isIn.test(item, state)).toList())
                .orElse(items);
        response.put("total", found.size());
        return found.stream().sorted(order).skip(offset).limit(limit).toList();
    }

    /** Ignores case, and puts {@code pod-9} before {@code pod-10}. */
    static int compareNames(String a, String b) {
        for (int i = 0; i < Math.min(a.length(), b.length()); i++) {
            int digitsOfA = digitsAt(a, i);
            int digitsOfB = digitsAt(b, i);
            int order = digitsOfA > 0 && digitsOfB > 0 && digitsOfA != digitsOfB
                    ? digitsOfA - digitsOfB
                    : Character.toLowerCase(a.charAt(i)) - Character.toLowerCase(b.charAt(i));
            if (order != 0) {
                return order;
            }
        }
        return a.length() == b.length() ? a.compareTo(b) : a.length() - b.length();
    }

    private static int digitsAt(String text, int start) {
        int end = start;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        return end - start;
    }
}
