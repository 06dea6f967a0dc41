package io.fairlead.bench.http2;

import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.RequestTemplate;
import io.fairlead.bench.load.Workload;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Builds the etcd API requests that the load generator sends. */
final class EtcdRequests {
    private static final int LEASE_TARGET = 4;
    private static final int PAGE = 100;
    /** A range end after all generated keys, which start with 'k'. */
    private static final byte[] AFTER_ALL_KEYS = {'l'};

    private EtcdRequests() {}

    /** The HTTP/2 path of the method that serves an operation. */
    static String grpcMethodPath(Operation operation) {
        return switch (operation) {
            case PUT, ATTACH, CREATE -> "/etcdserverpb.KV/Put";
            case LOCK -> "/v3lockpb.Lock/Lock";
            case UNLOCK -> "/v3lockpb.Lock/Unlock";
            case GET, SGET, RANGE -> "/etcdserverpb.KV/Range";
            case TXN -> "/etcdserverpb.KV/Txn";
            case GRANT -> "/etcdserverpb.Lease/LeaseGrant";
            case RENEW -> "/etcdserverpb.Lease/LeaseKeepAlive";
            case WATCH, WATCH_FROM -> "/etcdserverpb.Watch/Watch";
        };
    }

    /** Returns the request template for an operation. */
    static RequestTemplate buildRequestTemplate(Operation operation, Workload workload) {
        byte[] key = RequestTemplate.keyPlaceholder(workload.keyBytes());
        byte[] value = RequestTemplate.valuePlaceholder(workload.valueBytes());
        ProtoWriter message = switch (operation) {
            case PUT, CREATE -> buildPutRequest(key, value);
            case GET -> buildRangeRequest(key);
            case SGET -> buildRangeRequest(key).writeNumber(7, 1);
            case RANGE -> buildRangeRequest(key).writeBytes(2, AFTER_ALL_KEYS).writeNumber(3, PAGE);
            case LOCK -> new ProtoWriter().writeBytes(1, key).writeNumber(2, RequestTemplate.FIRST_LEASE);
            case UNLOCK -> new ProtoWriter().writeBytes(1, lockOwnerKey(key));
            case TXN -> buildTxnRequest(key, value);
            case GRANT ->
                new ProtoWriter()
                        .writeNumber(1, workload.leases().ttlSeconds())
                        .writeNumber(2, RequestTemplate.LEASE_PLACEHOLDER);
            case ATTACH -> buildPutRequest(key, value).writeNumber(3, RequestTemplate.LEASE_PLACEHOLDER);
            case RENEW -> new ProtoWriter().writeNumber(1, RequestTemplate.LEASE_PLACEHOLDER);
            case WATCH -> buildWatchRequest(new ProtoWriter().writeBytes(1, key));
            case WATCH_FROM ->
                buildWatchRequest(new ProtoWriter().writeBytes(1, key).writeBytes(2, AFTER_ALL_KEYS));
        };
        return new RequestTemplate(
                message.toByteArray(),
                workload.keyBytes(),
                workload.valueBytes(),
                workload.leases().keysPerLease());
    }

    /** Returns the key that represents ownership of the named lock. */
    private static byte[] lockOwnerKey(byte[] name) {
        byte[] lease = ("/" + Long.toHexString(RequestTemplate.FIRST_LEASE)).getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(name.length + lease.length)
                .put(name)
                .put(lease)
                .array();
    }

    private static ProtoWriter buildPutRequest(byte[] key, byte[] value) {
        ProtoWriter put = new ProtoWriter().writeBytes(1, key);
        return value.length == 0 ? put : put.writeBytes(2, value);
    }

    private static ProtoWriter buildWatchRequest(ProtoWriter create) {
        return new ProtoWriter().writeMessage(1, create);
    }

    private static ProtoWriter buildRangeRequest(byte[] key) {
        return new ProtoWriter().writeBytes(1, key);
    }

    /** Builds a transaction that writes the key if it is absent or has no lease, and reads it otherwise. */
    private static ProtoWriter buildTxnRequest(byte[] key, byte[] value) {
        ProtoWriter noLease = new ProtoWriter()
                .writeNumber(2, LEASE_TARGET)
                .writeBytes(3, key)
                .writeNumber(8, 0);
        return new ProtoWriter()
                .writeMessage(1, noLease)
                .writeMessage(2, new ProtoWriter().writeMessage(2, buildPutRequest(key, value)))
                .writeMessage(3, new ProtoWriter().writeMessage(1, buildRangeRequest(key)));
    }

    /** Returns whether a range response contains a key-value pair after its header. */
    static boolean rangeResponseHasKey(ByteBuf message, int from, int to) {
        int at = from;
        if (at < to && message.getByte(at) == 0x0a) {
            int length = message.getByte(at + 1); // A header is always shorter than 128 bytes.
            at += 2 + length;
        }
        return at < to && message.getByte(at) == 0x12;
    }
}
