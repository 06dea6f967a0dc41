package io.fairlead.bench.http2;

import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Template;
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
    static String path(Operation operation) {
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
    static Template template(Operation operation, Workload workload) {
        byte[] key = Template.keyHole(workload.keyBytes());
        byte[] value = Template.valueHole(workload.valueBytes());
        ProtoWriter message = switch (operation) {
            case PUT, CREATE -> put(key, value);
            case GET -> range(key);
            case SGET -> range(key).number(7, 1);
            case RANGE -> range(key).bytes(2, AFTER_ALL_KEYS).number(3, PAGE);
            case LOCK -> new ProtoWriter().bytes(1, key).number(2, Template.FIRST_LEASE);
            case UNLOCK -> new ProtoWriter().bytes(1, holder(key));
            case TXN -> txn(key, value);
            case GRANT ->
                new ProtoWriter().number(1, workload.leases().ttlSeconds()).number(2, Template.LEASE_HOLE);
            case ATTACH -> put(key, value).number(3, Template.LEASE_HOLE);
            case RENEW -> new ProtoWriter().number(1, Template.LEASE_HOLE);
            case WATCH -> watch(new ProtoWriter().bytes(1, key));
            case WATCH_FROM -> watch(new ProtoWriter().bytes(1, key).bytes(2, AFTER_ALL_KEYS));
        };
        return new Template(
                message.toByteArray(),
                workload.keyBytes(),
                workload.valueBytes(),
                workload.leases().keysEach());
    }

    /** Returns the key that represents ownership of the named lock. */
    private static byte[] holder(byte[] name) {
        byte[] lease = ("/" + Long.toHexString(Template.FIRST_LEASE)).getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(name.length + lease.length)
                .put(name)
                .put(lease)
                .array();
    }

    private static ProtoWriter put(byte[] key, byte[] value) {
        ProtoWriter put = new ProtoWriter().bytes(1, key);
        return value.length == 0 ? put : put.bytes(2, value);
    }

    private static ProtoWriter watch(ProtoWriter create) {
        return new ProtoWriter().message(1, create);
    }

    private static ProtoWriter range(byte[] key) {
        return new ProtoWriter().bytes(1, key);
    }

    /** Builds a transaction that writes the key if it is absent or has no lease, and reads it otherwise. */
    private static ProtoWriter txn(byte[] key, byte[] value) {
        ProtoWriter noLease =
                new ProtoWriter().number(2, LEASE_TARGET).bytes(3, key).number(8, 0);
        return new ProtoWriter()
                .message(1, noLease)
                .message(2, new ProtoWriter().message(2, put(key, value)))
                .message(3, new ProtoWriter().message(1, range(key)));
    }

    /** Returns whether a range response contains a key-value pair after its header. */
    static boolean hasKey(ByteBuf message, int from, int to) {
        int at = from;
        if (at < to && message.getByte(at) == 0x0a) {
            int length = message.getByte(at + 1); // A header is always shorter than 128 bytes.
            at += 2 + length;
        }
        return at < to && message.getByte(at) == 0x12;
    }
}
