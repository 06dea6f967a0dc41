package io.fairlead.cli.compatibility;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one build has done in all scripts.
 *
 * @param steps the fields of each step's result
 * @param surprises the steps that failed without the mark {@code !}, or succeeded with it
 * @param uncovered the routes, methods and commands of the build that no step has called
 */
record Recording(Map<String, Map<String, String>> steps, List<String> surprises, Set<String> uncovered) {}
