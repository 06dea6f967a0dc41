package io.fairlead.chaos.real.store;

import io.fairlead.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Checks that the holders of each lock never overlap, and that their fencing tokens increase. */
final class HoldChecker {
    private final List<Handover> handovers = new ArrayList<>();

    private record Handover(Hold previous, Hold next) {
        long gapNanos() {
            return next.from() - previous.until();
        }

        boolean isTakeoverAfter(Hold.End end) {
            return previous.end() == end && !previous.member().equals(next.member());
        }
    }

    HoldChecker(List<Hold> holds) {
        Map<String, Hold> lastByLock = new HashMap<>();
        for (Hold hold :
                holds.stream().sorted(Comparator.comparingLong(Hold::from)).toList()) {
            Hold previous = lastByLock.put(hold.lock(), hold);
            if (previous != null) {
                handovers.add(new Handover(previous, hold));
            }
        }
    }

    Verdict check() {
        for (Handover handover : handovers) {
            if (handover.gapNanos() < 0) {
                return new Verdict.NotLinearizable("two holders overlap: " + handover);
            }
            if (handover.next().token() <= handover.previous().token()) {
                return new Verdict.NotLinearizable("the fencing token did not increase: " + handover);
            }
        }
        return gapsAfter(Hold.End.TOLD).getCount() == 0
                ? new Verdict.Unknown("no running holder lost its lock to another member; use --nemesis partition-long"
                        + " or client-partition-long")
                : new Verdict.Linearizable(handovers.size());
    }

    long handoverCount() {
        return handovers.size();
    }

    String summary() {
        LongSummaryStatistics told = gapsAfter(Hold.End.TOLD);
        return String.format(
                Locale.ROOT,
                "%,d handovers: %,d from killed holders, %,d from paused ones, %,d from ones that were told%s",
                handovers.size(),
                gapsAfter(Hold.End.OPEN).getCount(),
                gapsAfter(Hold.End.PAUSED).getCount(),
                told.getCount(),
                told.getCount() == 0 ? "" : " at least " + TimeUnit.NANOSECONDS.toMillis(told.getMin()) + " ms before");
    }

    private LongSummaryStatistics gapsAfter(Hold.End end) {
        return handovers.stream()
                .filter(handover -> handover.isTakeoverAfter(end))
                .mapToLong(Handover::gapNanos)
                .summaryStatistics();
    }
}
