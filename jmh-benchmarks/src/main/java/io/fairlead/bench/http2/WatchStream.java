package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.LongObjectHashMap;
import java.util.ArrayDeque;

/** The stream that carries all watches of a connection, as with etcd's own clients. */
final class WatchStream extends BidiStream {
    private static final int WATCH_ID = 2;
    private static final int CREATED = 3;
    private static final int CANCELED = 4;
    private static final int EVENTS = 11;
    private static final int EVENT_KV = 2;
    private static final int KV_VALUE = 5;

    private final ProtoReader response = new ProtoReader();
    private final ProtoReader event = new ProtoReader();
    private final ProtoReader pair = new ProtoReader();
    private final ArrayDeque<Call> creating = new ArrayDeque<>();
    private final LongObjectHashMap<Call> watching = new LongObjectHashMap<>();

    WatchStream(int id) {
        super(id);
    }

    @Override
    void registerCall(Call call) {
        creating.add(call);
    }

    @Override
    void onMessage(ByteBuf in, int from, int to) {
        long watch = 0;
        boolean created = false;
        boolean canceled = false;
        Call call = null;
        response.wrap(in, from, to);
        while (response.nextField()) {
            switch (response.fieldNumber()) {
                case WATCH_ID -> watch = response.value();
                case CREATED -> created = response.value() != 0;
                case CANCELED -> canceled = response.value() != 0;
                case EVENTS -> {
                    call = call == null ? watching.get(watch) : call;
                    if (call != null) {
                        call.onEvent(readTimestampFromEventValue());
                    }
                }
                default -> {
                    // Ignore the response header and the cancellation reason.
                }
            }
        }
        if (canceled) {
            Call ended = created ? creating.poll() : watching.remove(watch);
            if (ended != null) {
                ended.onError("the watch was cancelled");
            }
        } else if (created) {
            Call createdWatch = creating.remove();
            watching.put(watch, createdWatch);
            createdWatch.onResponse(true);
        }
    }

    private long readTimestampFromEventValue() {
        event.wrapNestedMessage(response);
        while (event.nextField()) {
            if (event.fieldNumber() == EVENT_KV) {
                pair.wrapNestedMessage(event);
                while (pair.nextField()) {
                    if (pair.fieldNumber() == KV_VALUE && pair.value() >= Long.BYTES) {
                        return pair.firstEightBytesAsLong();
                    }
                }
            }
        }
        return 0;
    }

    @Override
    void onEnd(String reason) {
        for (int i = creating.size(); i > 0; i--) {
            creating.remove().onError(reason);
        }
        Call[] calls = watching.values().toArray(new Call[0]);
        watching.clear();
        for (Call call : calls) {
            call.onError(reason);
        }
    }

    @Override
    boolean hasOverdueRequest(long limit) {
        Call oldest = creating.peek();
        return oldest != null && oldest.sentNanos() - limit < 0;
    }
}
