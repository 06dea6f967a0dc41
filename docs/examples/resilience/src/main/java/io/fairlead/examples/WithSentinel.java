package io.fairlead.examples;

import com.alibaba.csp.sentinel.Entry;
import com.alibaba.csp.sentinel.SphU;
import com.alibaba.csp.sentinel.Tracer;
import com.alibaba.csp.sentinel.slots.block.BlockException;
import com.alibaba.csp.sentinel.slots.block.RuleConstant;
import com.alibaba.csp.sentinel.slots.block.degrade.DegradeRule;
import com.alibaba.csp.sentinel.slots.block.degrade.DegradeRuleManager;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRule;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRuleManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Guards calls with Sentinel, as the rules for them say. It has no retries: those are left to whoever calls. */
public final class WithSentinel {
    /** Sentinel counts calls by time, not by number. */
    private static final int WINDOW_MILLIS = 10_000;

    private WithSentinel() {}

    /** Replaces the rules for all calls. */
    public static void load(Map<String, Rules> rules) {
        List<FlowRule> limits = new ArrayList<>();
        List<DegradeRule> breakers = new ArrayList<>();
        rules.forEach((name, rule) -> {
            if (rule.limit() != null) {
                limits.add(new FlowRule(name).setCount((double) rule.limit().requests() / rule.limit().perSeconds()));
            }
            if (rule.breaker() != null) {
                breakers.add(new DegradeRule(name)
                        .setGrade(RuleConstant.DEGRADE_GRADE_EXCEPTION_RATIO)
                        .setCount(rule.breaker().failurePercent() / 100.0)
                        .setMinRequestAmount(rule.breaker().ofCalls())
                        .setStatIntervalMs(WINDOW_MILLIS)
                        .setTimeWindow(rule.breaker().openSeconds()));
            }
        });
        FlowRuleManager.loadRules(limits);
        DegradeRuleManager.loadRules(breakers);
    }

    /** Makes a call if the rules let it through. */
    public static <T> T call(String name, Supplier<T> call) throws BlockException {
        try (Entry entry = SphU.entry(name)) {
            try {
                return call.get();
            } catch (RuntimeException e) {
                Tracer.traceEntry(e, entry);
                throw e;
            }
        }
    }

    /** Makes 100 calls whenever the rules change, and says how many were let through. Argument: the members' URLs. */
    public static void main(String... args) throws InterruptedException {
        Follower.follow(args[0], json -> {
            Map<String, Rules> rules = Rules.read(json);
            load(rules);
            for (String name : rules.keySet()) {
                long done = IntStream.range(0, 100).filter(i -> isDone(name)).count();
                System.out.println(name + ": " + done + " of 100 calls were let through");
            }
        });
    }

    private static boolean isDone(String name) {
        try {
            return call(name, () -> "paid") != null;
        } catch (BlockException e) {
            return false;
        }
    }
}
