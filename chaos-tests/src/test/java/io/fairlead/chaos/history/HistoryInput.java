package io.fairlead.chaos.history;

import io.fairlead.chaos.input.Decoder;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Provides the history parsers of {@code chaos check}, with sample input, to the fuzz tests. */
public final class HistoryInput {
    private HistoryInput() {}

    /** Returns one decoder for each history format. */
    public static List<Decoder> fuzzDecoders() {
        return List.of(
                historyDecoder(HistoryModel.MAP, """
                        {"type":"invoke","process":0,"f":"cas","key":"x","expected":null,"value":[1]}
                        {"type":"ok","process":0,"done":true}
                        {"type":"invoke","process":1,"time":3,"f":"read","key":"x"}
                        {"type":"info","process":1,"time":4}
                        """),
                historyDecoder(HistoryModel.REVISIONS, """
                        {"type":"invoke","process":0,"f":"put","key":"x","value":1}
                        {"type":"ok","process":0,"revision":2}
                        {"type":"invoke","process":0,"f":"get","key":"x"}
                        {"type":"ok","process":0,"revision":2,"modified":2,"value":1}
                        """),
                historyDecoder(HistoryModel.TRANSACTIONS, """
                        {"type":"invoke","process":0,"value":[["append","x",1],["r","x",null]]}
                        {"type":"ok","process":0,"value":[["append","x",1],["r","x",[1]]]}
                        """),
                historyDecoder(HistoryModel.LOCK, """
                        {"type":"invoke","process":0,"f":"acquire","owner":"ann"}
                        {"type":"ok","process":0,"fence":7}
                        """),
                historyDecoder(HistoryModel.LEASES, """
                        {"type":"invoke","process":0,"time":1,"f":"grant","lease":1,"ttl":9,"grace":2}
                        {"type":"ok","process":0,"time":2}
                        {"type":"invoke","process":0,"time":3,"f":"list"}
                        {"type":"ok","process":0,"time":4,"alive":[1]}
                        """),
                historyDecoder(HistoryModel.SETS, """
                        {"type":"invoke","process":0,"f":"add","value":1}
                        {"type":"ok","process":0}
                        {"type":"invoke","process":0,"f":"read"}
                        {"type":"ok","process":0,"value":[1]}
                        """),
                historyDecoder(HistoryModel.ACCOUNTS, """
                        {"type":"invoke","process":0,"f":"open","value":{"a":1,"b":2}}
                        {"type":"ok","process":0}
                        {"type":"invoke","process":0,"f":"read"}
                        {"type":"ok","process":0,"value":{"a":2,"b":1}}
                        """),
                historyDecoder(HistoryModel.FENCES, """
                        {"type":"invoke","process":0,"f":"acquire"}
                        {"type":"ok","process":0,"fence":1}
                        {"type":"invoke","process":0,"f":"write"}
                        {"type":"ok","process":0,"fence":1,"revision":2}
                        """),
                historyDecoder(HistoryModel.WATCHES, """
                        {"type":"invoke","process":0,"f":"put","value":1}
                        {"type":"ok","process":0,"revision":2}
                        {"type":"invoke","process":0,"f":"watch","from":1}
                        {"type":"ok","process":0,"events":[[2,1]]}
                        """));
    }

    private static Decoder historyDecoder(HistoryModel model, String sample) {
        return Decoder.withTextSamples(
                "history: " + model,
                IllegalArgumentException.class,
                input -> {
                    var unused = model.check(new BufferedReader(
                            new InputStreamReader(new ByteArrayInputStream(input), StandardCharsets.UTF_8)));
                    return null;
                },
                sample);
    }
}
