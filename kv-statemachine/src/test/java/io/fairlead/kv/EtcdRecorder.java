package io.fairlead.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Parser;
import com.google.protobuf.util.JsonFormat;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseLeasesRequest;
import io.fairlead.kv.proto.LeaseLeasesResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.LeaseStatus;
import io.fairlead.kv.proto.LeaseTimeToLiveRequest;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends random requests to etcd's JSON gateway and records the responses. Run it manually, with a new etcd server for
 * each recording.
 *
 * <p>Choose another seed if a recording sorts a range by equal values, because etcd returns those in any order. Do the
 * same if a transaction has two errors, because etcd 3.4 and 3.6 report different ones.
 *
 * <pre>java ... io.fairlead.kv.EtcdRecorder 127.0.0.1:2379 SEED src/test/resources/etcd-3.4.23-SEED.gz</pre>
 */
final class EtcdRecorder {
    private static final int REQUESTS = 900;

    private final HttpClient client = HttpClient.newHttpClient();
    private final String endpoint;

    private EtcdRecorder(String endpoint) {
        this.endpoint = endpoint;
    }

    /** The type of a recorded request. */
    enum Kind {
        PUT("kv/put", PutRequest.parser(), PutResponse.getDefaultInstance()),
        DELETE("kv/deleterange", DeleteRangeRequest.parser(), DeleteRangeResponse.getDefaultInstance()),
        TXN("kv/txn", TxnRequest.parser(), TxnResponse.getDefaultInstance()),
        COMPACT("kv/compaction", CompactionRequest.parser(), CompactionResponse.getDefaultInstance()),
        GRANT("lease/grant", LeaseGrantRequest.parser(), LeaseGrantResponse.getDefaultInstance()),
        REVOKE("lease/revoke", LeaseRevokeRequest.parser(), LeaseRevokeResponse.getDefaultInstance()),
        TIME_TO_LIVE("lease/timetolive", LeaseTimeToLiveRequest.parser(), LeaseTimeToLiveResponse.getDefaultInstance()),
        LEASES("lease/leases", LeaseLeasesRequest.parser(), LeaseLeasesResponse.getDefaultInstance()),
        RANGE("kv/range", RangeRequest.parser(), RangeResponse.getDefaultInstance()),
        HASH("", HashKVRequest.parser(), HashKVResponse.getDefaultInstance());

        private final String path;
        private final Parser<? extends Message> requests;
        private final Message response;

        Kind(String path, Parser<? extends Message> requests, Message response) {
            this.path = path;
            this.requests = requests;
            this.response = response;
        }
    }

    /** A recorded request and its response, which is either a message or the code and text of an error. */
    static final class Exchange {
        private final Kind kind;
        private final byte[] request;
        private final Object response;

        Exchange(Kind kind, byte[] request, Object response) {
            this.kind = kind;
            this.request = request;
            this.response = response;
        }

        Kind kind() {
            return kind;
        }

        byte[] request() {
            return request;
        }

        Object response() {
            return response;
        }

        String describe() throws InvalidProtocolBufferException {
            return kind + " " + kind.requests.parseFrom(request);
        }

        void write(DataOutputStream out) throws IOException {
            out.writeUTF(kind.name());
            out.writeInt(request.length);
            out.write(request);
            out.writeBoolean(response instanceof String);
            byte[] bytes = response instanceof String text
                    ? text.getBytes(StandardCharsets.UTF_8)
                    : ((Message) response).toByteArray();
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        static @Nullable Exchange read(DataInputStream in) throws IOException {
            Kind kind;
            try {
                kind = Kind.valueOf(in.readUTF());
            } catch (EOFException e) {
                return null;
            }
            byte[] request = in.readNBytes(in.readInt());
            boolean isError = in.readBoolean();
            byte[] bytes = in.readNBytes(in.readInt());
            Object response = isError
                    ? new String(bytes, StandardCharsets.UTF_8)
                    : kind.response.getParserForType().parseFrom(bytes);
            return new Exchange(kind, request, response);
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        EtcdRecorder recorder = new EtcdRecorder(arguments[0]);
        Random random = new Random(Long.parseLong(arguments[1]));
        try (DataOutputStream out =
                new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[2]))))) {
            recorder.recordRandomExchanges(random, new RandomRequests(random, false), out);
        }
    }

    private void recordRandomExchanges(Random random, RandomRequests requests, DataOutputStream out)
            throws IOException, InterruptedException {
        long revision = 1;
        long compacted = -1;
        for (int i = 0; i < REQUESTS; i++) {
            int choice = random.nextInt(100);
            Exchange exchange;
            if (choice < 6) {
                exchange = sendRandomLeaseRequest(random, requests);
            } else if (choice < 32) {
                exchange = send(Kind.PUT, randomOneIn(random, 20) ? invalidPutRequest(requests) : requests.randomPut());
            } else if (choice < 40) {
                exchange = send(Kind.DELETE, requests.randomDelete());
            } else if (choice < 70) {
                exchange = send(Kind.TXN, randomTxnRequest(random, requests, revision, compacted));
            } else if (choice < 97) {
                exchange = send(Kind.RANGE, requests.randomRange(revision, compacted));
            } else if (choice < 98) {
                long target = requests.randomRevision(revision, compacted);
                exchange = send(
                        Kind.COMPACT,
                        CompactionRequest.newBuilder()
                                .setRevision(target)
                                .setPhysical(true) // etcd 3.4 returns a different hash during a compaction.
                                .build());
                compacted = exchange.response() instanceof Message ? target : compacted;
            } else {
                long target = Math.min(revision, requests.randomRevision(revision, compacted));
                exchange = fetchHashKv(
                        target <= compacted ? 0 : target); // etcd 3.4 cannot hash at the compacted revision.
            }
            exchange.write(out);
            if (exchange.response() instanceof Message message) {
                revision = ((ResponseHeader) message.getField(headerFieldDescriptor(message))).getRevision();
            }
        }
    }

    private Exchange sendRandomLeaseRequest(Random random, RandomRequests requests)
            throws IOException, InterruptedException {
        return switch (random.nextInt(7)) {
            case 0, 1, 2 -> send(Kind.GRANT, requests.randomLeaseGrant());
            case 3 -> send(Kind.REVOKE, requests.randomLeaseRevoke());
            case 4 -> {
                Exchange exchange = send(Kind.LEASES, LeaseLeasesRequest.getDefaultInstance());
                LeaseLeasesResponse response = (LeaseLeasesResponse) exchange.response();
                yield new Exchange(exchange.kind(), exchange.request(), sortLeasesById(response));
            }
            default -> {
                Exchange exchange = send(
                        Kind.TIME_TO_LIVE,
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(requests.randomLeaseId())
                                .setKeys(random.nextBoolean())
                                .build());
                yield new Exchange(exchange.kind(), exchange.request(), withoutRemainingTtl((LeaseTimeToLiveResponse)
                        exchange.response()));
            }
        };
    }

    /** Sorts the leases by ID, because etcd returns them in order of expiry. */
    private static LeaseLeasesResponse sortLeasesById(LeaseLeasesResponse response) {
        List<LeaseStatus> leases = response.getLeasesList().stream()
                .sorted(Comparator.comparingLong(LeaseStatus::getID))
                .toList();
        return response.toBuilder().clearLeases().addAllLeases(leases).build();
    }

    /** Makes a response deterministic by clearing the remaining TTL and sorting the keys. */
    private static LeaseTimeToLiveResponse withoutRemainingTtl(LeaseTimeToLiveResponse response) {
        List<ByteString> keys = response.getKeysList().stream()
                .sorted(ByteString.unsignedLexicographicalComparator())
                .toList();
        return response.toBuilder()
                .setTTL(Math.min(0, response.getTTL()))
                .clearKeys()
                .addAllKeys(keys)
                .build();
    }

    private static PutRequest invalidPutRequest(RandomRequests requests) {
        return requests.randomPut().toBuilder()
                .setIgnoreValue(true)
                .setValue(ByteString.copyFromUtf8("x"))
                .build();
    }

    /** Returns a random transaction, excluding the kinds that are known to crash etcd. */
    private static TxnRequest randomTxnRequest(Random random, RandomRequests requests, long revision, long compacted) {
        while (true) {
            TxnRequest txn = randomOneIn(random, 4)
                    ? requests.randomTxn(revision, compacted, 3).build()
                    : requests.randomTxn(revision, compacted);
            boolean crashesEtcd = txn.toString().contains("ignore_") && hasUnboundedDelete(txn);
            if (!crashesEtcd) {
                return txn;
            }
        }
    }

    private static boolean hasUnboundedDelete(TxnRequest txn) {
        return hasUnboundedDelete(txn.getSuccessList()) || hasUnboundedDelete(txn.getFailureList());
    }

    private static boolean hasUnboundedDelete(List<RequestOp> branch) {
        return branch.stream()
                .anyMatch(op -> op.getRequestDeleteRange().getRangeEnd().equals(TestStore.bytes("\0"))
                        || hasUnboundedDelete(op.getRequestTxn()));
    }

    private static boolean randomOneIn(Random random, int bound) {
        return random.nextInt(bound) == 0;
    }

    private Exchange send(Kind kind, Message request) throws IOException, InterruptedException {
        HttpRequest post = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/" + kind.path))
                .POST(HttpRequest.BodyPublishers.ofString(
                        JsonFormat.printer().preservingProtoFieldNames().print(request)))
                .build();
        HttpResponse<String> response = client.send(post, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            Matcher error =
                    Pattern.compile("\"message\":\"([^\"]*)\",\"code\":(\\d+)").matcher(response.body());
            if (!error.find()) {
                throw new IOException(response.body());
            }
            return new Exchange(kind, request.toByteArray(), error.group(2) + " " + error.group(1));
        }
        Message.Builder builder = kind.response.newBuilderForType();
        JsonFormat.parser().merge(response.body(), builder);
        ResponseHeader header = (ResponseHeader) builder.getField(headerFieldDescriptor(builder));
        builder.setField(
                headerFieldDescriptor(builder),
                ResponseHeader.newBuilder().setRevision(header.getRevision()).build());
        return new Exchange(kind, request.toByteArray(), builder.build());
    }

    /** Gets the hash with etcdctl, because the JSON gateway of etcd 3.4 does not offer HashKV. */
    private Exchange fetchHashKv(long revision) throws IOException, InterruptedException {
        String[] command = {
            "etcdctl", "--endpoints", endpoint, "endpoint", "hashkv", "--rev", Long.toString(revision), "-w", "json"
        };
        Process process = new ProcessBuilder(command).start();
        String json = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        Matcher hash = Pattern.compile("\"revision\":(\\d+).*\"hash\":(\\d+),\"compact_revision\":(-?\\d+)")
                .matcher(json);
        if (!hash.find()) {
            throw new IOException(json);
        }
        HashKVResponse response = HashKVResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(Long.parseLong(hash.group(1))))
                .setHash((int) Long.parseLong(hash.group(2)))
                .setCompactRevision(Long.parseLong(hash.group(3)))
                .build();
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        return new Exchange(Kind.HASH, request.toByteArray(), response);
    }

    private static FieldDescriptor headerFieldDescriptor(MessageOrBuilder message) {
        return message.getDescriptorForType().findFieldByName("header");
    }
}
