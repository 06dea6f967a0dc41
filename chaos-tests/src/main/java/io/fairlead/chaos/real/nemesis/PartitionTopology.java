package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Network;
import java.util.List;

/** The topologies of a network partition. */
enum PartitionTopology {
    /** One member is isolated from all others. */
    ISOLATED {
        @Override
        String cutLinks(Network network, List<Member> all) {
            return splitInTwo(network, all, 1);
        }
    },
    /** A minority is separated from the majority. */
    HALVES {
        @Override
        String cutLinks(Network network, List<Member> all) {
            return splitInTwo(network, all, all.size() / 2);
        }
    },
    /** One member can receive but not send. */
    RECEIVE_ONLY {
        @Override
        String cutLinks(Network network, List<Member> all) {
            network.cutLinks(all.subList(0, 1), all.subList(1, all.size()));
            return "blocks all messages from " + all.get(0);
        }
    },
    /** One member can send but not receive. */
    SEND_ONLY {
        @Override
        String cutLinks(Network network, List<Member> all) {
            network.cutLinks(all.subList(1, all.size()), all.subList(0, 1));
            return "blocks all messages to " + all.get(0);
        }
    },
    /** Two halves cannot reach each other, but one member reaches both. */
    BRIDGE {
        @Override
        String cutLinks(Network network, List<Member> all) {
            int middle = all.size() / 2;
            List<Member> left = all.subList(0, middle);
            List<Member> right = all.subList(middle + 1, all.size());
            cutBothDirections(network, left, right);
            return "separates " + TargetSelector.joinNames(left) + " from " + TargetSelector.joinNames(right) + "; "
                    + all.get(middle) + " reaches both sides";
        }
    },
    /** Each member reaches only its neighbors. With five members, each reaches a different majority. */
    RING {
        @Override
        String cutLinks(Network network, List<Member> all) {
            int size = all.size();
            for (int i = 0; i < size; i++) {
                for (int other = i + 2; other < size && other < i + size - 1; other++) {
                    cutBothDirections(network, all.subList(i, i + 1), all.subList(other, other + 1));
                }
            }
            return "connects only neighbors in the ring " + all;
        }
    };

    /**
     * Cuts the links that this topology excludes.
     *
     * @param all the members, starting with those to isolate
     * @return a description of the partition
     */
    abstract String cutLinks(Network network, List<Member> all);

    private static String splitInTwo(Network network, List<Member> all, int size) {
        List<Member> minority = all.subList(0, size);
        List<Member> majority = all.subList(size, all.size());
        cutBothDirections(network, minority, majority);
        return "separates " + TargetSelector.joinNames(minority) + " from " + TargetSelector.joinNames(majority);
    }

    private static void cutBothDirections(Network network, List<Member> left, List<Member> right) {
        network.cutLinks(left, right);
        network.cutLinks(right, left);
    }
}
