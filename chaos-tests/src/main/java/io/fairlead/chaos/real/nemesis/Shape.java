package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Network;
import java.util.List;

/** The topologies of a network partition. */
enum Shape {
    /** One member is isolated from all others. */
    ALONE {
        @Override
        String cut(Network network, List<Member> all) {
            return halves(network, all, 1);
        }
    },
    /** A minority is separated from the majority. */
    HALVES {
        @Override
        String cut(Network network, List<Member> all) {
            return halves(network, all, all.size() / 2);
        }
    },
    /** One member can receive but not send. */
    MUTE {
        @Override
        String cut(Network network, List<Member> all) {
            network.cut(all.subList(0, 1), all.subList(1, all.size()));
            return "blocks all messages from " + all.get(0);
        }
    },
    /** One member can send but not receive. */
    DEAF {
        @Override
        String cut(Network network, List<Member> all) {
            network.cut(all.subList(1, all.size()), all.subList(0, 1));
            return "blocks all messages to " + all.get(0);
        }
    },
    /** Two halves cannot reach each other, but one member reaches both. */
    BRIDGE {
        @Override
        String cut(Network network, List<Member> all) {
            int middle = all.size() / 2;
            List<Member> left = all.subList(0, middle);
            List<Member> right = all.subList(middle + 1, all.size());
            between(network, left, right);
            return "separates " + Victims.names(left) + " from " + Victims.names(right) + "; " + all.get(middle)
                    + " reaches both sides";
        }
    },
    /** Each member reaches only its neighbors. With five members, each reaches a different majority. */
    RING {
        @Override
        String cut(Network network, List<Member> all) {
            int size = all.size();
            for (int i = 0; i < size; i++) {
                for (int other = i + 2; other < size && other < i + size - 1; other++) {
                    between(network, all.subList(i, i + 1), all.subList(other, other + 1));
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
    abstract String cut(Network network, List<Member> all);

    private static String halves(Network network, List<Member> all, int size) {
        List<Member> few = all.subList(0, size);
        List<Member> many = all.subList(size, all.size());
        between(network, few, many);
        return "separates " + Victims.names(few) + " from " + Victims.names(many);
    }

    private static void between(Network network, List<Member> these, List<Member> those) {
        network.cut(these, those);
        network.cut(those, these);
    }
}
