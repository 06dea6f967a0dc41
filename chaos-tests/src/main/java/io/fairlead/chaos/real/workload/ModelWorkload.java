package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;

/** A workload whose only check is that its history conforms to a model. */
abstract class ModelWorkload implements Workload {
    private final HistoryModel model;
    private final String propertyName;

    ModelWorkload(HistoryModel model, String propertyName) {
        this.model = model;
        this.propertyName = propertyName;
    }

    @Override
    public final String checkedPropertyName() {
        return propertyName;
    }

    @Override
    public final Verdict checkHistory(HistoryRecorder recorder) throws IOException {
        return recorder.checkHistory(model);
    }
}
