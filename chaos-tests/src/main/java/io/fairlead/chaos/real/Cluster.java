package io.fairlead.chaos.real;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Members on this machine, each a process that ends with this one. Any thread may use it. */
public final class Cluster implements AutoCloseable {
    /** The name and password of the administrator. */
    public static final String ROOT = "root";

    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Plan plan;
    private final Optional<Tls> tls;
    private final List<Member> members = new ArrayList<>();
    private final @Nullable Network network = SocketOwner.isKnown() ? new Network() : null;
    private final Path directory;
    private final List<Member> asides = new CopyOnWriteArrayList<>();
    private volatile String user = "";
    private final Thread atExit = new Thread(this::abandon, "end-of-members");

    /**
     * A cluster that is not started yet.
     *
     * @param directory for data and logs
     */
    Cluster(Path directory, Plan plan) throws IOException, InterruptedException {
        this.directory = directory;
        this.plan = plan;
        this.tls = plan.isSecure() ? Optional.of(Tls.create(directory)) : Optional.empty();
        for (int i = 1; i <= plan.members(); i++) {
            Member member = new Member("n" + i, directory, plan.program(), tls);
            if (network != null) {
                member.advertise(network.lead(member));
            }
            members.add(member);
        }
        String founders =
                members.stream().map(member -> member + "=" + member.peerUrl()).collect(Collectors.joining(","));
        members.forEach(member -> member.belongsTo(founders));
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Gives each member a file system of its own, before it starts; answers why not if that cannot be. */
    public Optional<String> useVolumes() throws IOException, InterruptedException {
        Optional<String> obstacle = Volume.obstacle();
        if (obstacle.isEmpty()) {
            for (Member member : members) {
                member.useVolume();
            }
        }
        return obstacle;
    }

    /** Starts whoever is down. */
    public void startAll() throws IOException {
        for (Member member : members) {
            member.start();
        }
    }

    /** All members, whatever became of them. */
    public List<Member> members() {
        return members;
    }

    /** What is between the members; empty if this system does not tell who connects to whom. */
    public Optional<Network> network() {
        return Optional.ofNullable(network);
    }

    /** The members in an order by chance. */
    public List<Member> shuffled(RandomGenerator random) {
        List<Member> all = new ArrayList<>(members);
        for (int i = all.size() - 1; i > 0; i--) {
            all.set(i, all.set(random.nextInt(i + 1), all.get(i)));
        }
        return all;
    }

    /** The members that may lose what they had synced: a minority, and always the same one. */
    public List<Member> expendable() {
        return members.subList(0, (members.size() - 1) / 2);
    }

    /** Tells if the members are programs in Java. */
    public boolean isOnJava() {
        return plan.program().isJava();
    }

    /** The build that members are upgraded to; empty if they run it from the beginning. */
    public Optional<Program> upgrade() {
        return plan.program().equals(plan.upgrade()) ? Optional.empty() : Optional.of(plan.upgrade());
    }

    /** Who leads, as far as the members know: the last one that was elected. */
    public Optional<Member> leader() throws InterruptedException {
        Optional<Member> leader = Optional.empty();
        long latest = 0;
        for (Member member : members) {
            JsonNode status = member.status();
            boolean leads = status.path("leader")
                    .asText("")
                    .equals(status.at("/header/member_id").asText("none"));
            if (leads && term(status) > latest) {
                latest = term(status);
                leader = Optional.of(member);
            }
        }
        return leader;
    }

    /** The latest term that a member knows. */
    public long term() throws InterruptedException {
        long latest = 0;
        for (Member member : members) {
            latest = Math.max(latest, term(member.status()));
        }
        return latest;
    }

    private static long term(JsonNode status) {
        return status.path("raftTerm").asLong();
    }

    /**
     * Waits until all members answer linearizable reads; those that had a reason to end are started.
     *
     * @throws NotServingException after five minutes, which a busy machine may need, or if one of them has ended
     */
    public void awaitServing() throws InterruptedException {
        for (Member member : members) {
            Condition serves = () -> {
                startWhoeverMightEnd(); // Not this one alone: it may be the others that it lacks.
                return member.isServing() || !member.isRunning();
            };
            if (!serves.holdsWithin(PATIENCE)) {
                throw new NotServingException(member + " does not serve within " + PATIENCE.toSeconds() + " s");
            }
            if (!member.isRunning()) {
                throw new NotServingException(member + " has ended by itself");
            }
        }
    }

    private void startWhoeverMightEnd() throws IOException {
        for (Member member : members) {
            member.startIfItMightEnd();
        }
    }

    /** Starts all but one whose disk or network has given them a reason to end: they may have done so a while later. */
    public void startOthers(Member gone) throws IOException {
        for (Member member : members) {
            if (member != gone) {
                member.startIfItMightEnd();
            }
        }
    }

    /** Tells if a member has ended though nothing gave it a reason. */
    Verdict checkCollapses() {
        List<String> ended = members.stream()
                .filter(member -> member.collapses() > 0)
                .map(member -> member + " did, " + member.collapses() + " times")
                .toList();
        return ended.isEmpty() ? new Verdict.Linearizable(0) : new Verdict.NotLinearizable(String.join("; ", ended));
    }

    /** Has whatever is asked of members in JSON asked as this user, whose password is his name; the empty name is nobody's. */
    public void askAs(String name) {
        user = name;
        members.forEach(member -> member.gateway().askAs(name));
    }

    /** Enables authentication unless it is enabled, and makes all clients log in as {@value #ROOT}. */
    public void enableAuthentication() throws IOException, InterruptedException {
        if (user.isEmpty()) {
            ask("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"root\"}");
            ask("/v3/auth/role/add", "{\"name\":\"root\"}");
            ask("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            ask("/v3/auth/enable", "{}");
            askAs(ROOT);
            awaitServing();
        }
    }

    /** Whether a majority of the members is up and can reach each other in both directions. */
    public boolean hasMajorityUp() throws InterruptedException {
        List<Member> up = new ArrayList<>();
        for (Member member : members) {
            if (member.isUp()) {
                up.add(member);
            }
        }
        return up.stream()
                .anyMatch(one ->
                        up.stream().filter(other -> areConnected(one, other)).count() > members.size() / 2);
    }

    private boolean areConnected(Member one, Member other) {
        return one == other
                || network == null
                || !(network.link(one, other).isCut()
                        || network.link(other, one).isCut());
    }

    /** As whom members are asked; empty if that is nobody. */
    public String user() {
        return user;
    }

    /** A member of a cluster of its own, beside this one: it is not among {@link #members()}, but ends with them. */
    public Member aside(String name) {
        Member member = new Member(name, directory, plan.program(), tls);
        member.belongsTo(member + "=" + member.peerUrl());
        asides.add(member);
        return member;
    }

    /**
     * Asks the members for something in JSON over HTTP, one after the other, until one of them does it.
     *
     * @throws IOException if none does, with the last answer
     */
    public JsonNode ask(String path, String body) throws IOException, InterruptedException {
        IOException last = new IOException("there are no members");
        for (Member member : members) {
            try {
                return member.gateway().post(path, body);
            } catch (IOException e) {
                last = e;
            }
        }
        throw last;
    }

    /** This process ends in the middle of everything: nobody will ask for what there is. */
    private void abandon() {
        retireAll();
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            System.err.println(directory + " cannot be deleted: " + e);
        }
    }

    /** Ends all, even if one of them makes trouble. */
    private void retireAll() {
        for (Member member : Stream.concat(members.stream(), asides.stream()).toList()) {
            try {
                member.retire();
            } catch (IOException e) {
                System.err.println(e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        retireAll();
        if (network != null) {
            network.close();
        }
        try {
            var unused = Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // Somebody has interrupted this process, which ends when the hook is done. What fails until then is no
            // finding.
            LockSupport.parkNanos(Long.MAX_VALUE);
        }
    }
}
