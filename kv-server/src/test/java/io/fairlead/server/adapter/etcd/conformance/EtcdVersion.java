package io.fairlead.server.adapter.etcd.conformance;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An etcd version. Tests use it to adapt their expectations where versions behave differently. */
record EtcdVersion(int major, int minor, int patch) implements Comparable<EtcdVersion> {
    private static final Pattern NUMBERS = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+).*");

    static EtcdVersion parse(String version) {
        Matcher numbers = NUMBERS.matcher(version);
        if (!numbers.matches()) {
            throw new IllegalArgumentException("not a version of etcd: " + version);
        }
        return new EtcdVersion(
                Integer.parseInt(numbers.group(1)),
                Integer.parseInt(numbers.group(2)),
                Integer.parseInt(numbers.group(3)));
    }

    /**
     * Returns whether this version includes a change that was introduced in {@code introducedIn} and backported to the
     * versions in {@code backports}.
     */
    boolean isAtLeast(String introducedIn, String... backports) {
        if (compareTo(parse(introducedIn)) >= 0) {
            return true;
        }
        for (String other : backports) {
            EtcdVersion backport = parse(other);
            if (major == backport.major && minor == backport.minor && patch >= backport.patch) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int compareTo(EtcdVersion other) {
        if (major != other.major) {
            return Integer.compare(major, other.major);
        }
        return minor != other.minor ? Integer.compare(minor, other.minor) : Integer.compare(patch, other.patch);
    }
}
