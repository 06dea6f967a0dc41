package io.fairlead.bench.report;

import java.util.ArrayList;
import java.util.List;

/**
 * Maps values to coordinates along a chart axis.
 *
 * @param min the value at {@code from}
 * @param max the value at {@code to}
 * @param from the coordinate of the start of the axis
 * @param to the coordinate of the end of the axis
 * @param logarithmic whether the scale is logarithmic
 */
record Scale(double min, double max, double from, double to, boolean logarithmic) {
    private static final int TICKS = 6;

    /** Returns the coordinate of a value. */
    double coordinateOf(double value) {
        double span = log10IfLogarithmic(max) - log10IfLogarithmic(min);
        return span == 0
                ? from
                : from + (log10IfLogarithmic(Math.max(value, min)) - log10IfLogarithmic(min)) / span * (to - from);
    }

    private double log10IfLogarithmic(double value) {
        return logarithmic ? Math.log10(value) : value;
    }

    /** Returns round values for the axis ticks. */
    List<Double> tickValues() {
        List<Double> ticks = new ArrayList<>();
        if (logarithmic) {
            for (double tick = min; tick <= max * 1.0001; tick *= 10) {
                ticks.add(tick);
            }
            return ticks;
        }
        double step = roundUpTickStep((max - min) / TICKS);
        for (double tick = Math.ceil(min / step) * step; tick <= max + step / 1000; tick += step) {
            ticks.add(tick);
        }
        return ticks;
    }

    /** Rounds a step up to 1, 2 or 5 times a power of ten. */
    static double roundUpTickStep(double step) {
        if (!(step > 0)) {
            return 1;
        }
        double power = Math.pow(10, Math.floor(Math.log10(step)));
        for (double factor : new double[] {1, 2, 5}) {
            if (step <= factor * power * 1.0000001) {
                return factor * power;
            }
        }
        return 10 * power;
    }
}
