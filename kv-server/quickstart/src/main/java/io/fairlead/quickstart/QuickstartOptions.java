package io.fairlead.quickstart;

import java.util.List;

/**
 * The command-line options of the quick start.
 *
 * @param isClean whether existing data is deleted first
 * @param demo the demo to run before exiting
 */
record QuickstartOptions(boolean isClean, DemoKind demo) {
    private static final String USAGE = """
            usage: ./quickstart [--clean] [--demo [registry]]
              --clean          delete the data of earlier runs before starting
              --demo           write keys, kill the leader, and verify that no write is lost
              --demo registry  run services that discover each other, and upgrade one without a failed call""";

    /** The demos that the quick start can run. */
    enum DemoKind {
        /** No demo: the cluster runs until it is interrupted. */
        NONE,
        STORE,
        REGISTRY
    }

    /**
     * Parses the command-line arguments.
     *
     * @throws LocalCluster.ClusterException if an argument is unknown
     */
    static QuickstartOptions parse(List<String> words) {
        boolean isClean = false;
        DemoKind demo = DemoKind.NONE;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            boolean isDemoName = i > 0 && words.get(i - 1).equals("--demo") && !word.startsWith("--");
            if (word.equals("--clean")) {
                isClean = true;
            } else if (word.equals("--demo")) {
                demo = DemoKind.STORE;
            } else if (isDemoName && word.equals("registry")) {
                demo = DemoKind.REGISTRY;
            } else {
                throw new LocalCluster.ClusterException(
                        (isDemoName ? "unknown demo '" : "unknown option '") + word + "'\n" + USAGE);
            }
        }
        return new QuickstartOptions(isClean, demo);
    }
}
