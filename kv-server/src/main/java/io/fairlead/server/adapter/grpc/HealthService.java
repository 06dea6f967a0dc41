package io.fairlead.server.adapter.grpc;

import io.fairlead.server.api.proto.health.HealthCheckRequest;
import io.fairlead.server.api.proto.health.HealthCheckResponse;
import io.fairlead.server.api.proto.health.HealthCheckResponse.ServingStatus;
import io.fairlead.server.api.proto.health.HealthListRequest;
import io.fairlead.server.api.proto.health.HealthListResponse;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The standard gRPC health service, used by load balancers and Kubernetes. The empty service name means the whole
 * server.
 *
 * <p><b>Threads:</b> any; the state is guarded by this object, so watchers receive all changes in order.
 */
public final class HealthService {
    /** The service name for reads that need no quorum. */
    private static final String READ_ONLY = "readonly";

    /**
     * The service name that requires a leader and no alarm. The empty name depends on neither, because liveness probes
     * use it.
     */
    private static final String KV = "etcdserverpb.KV";

    private static final String SERVICE = "grpc.health.v1.Health/";

    private final Map<String, ServingStatus> statuses = new TreeMap<>(
            Map.of("", ServingStatus.SERVING, READ_ONLY, ServingStatus.SERVING, KV, ServingStatus.NOT_SERVING));
    private final Set<Watcher> watchers = new HashSet<>();
    private boolean hasLeader;
    private boolean hasAlarm;
    private boolean isStopping;

    /** Registers this service's methods. */
    public void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "Check",
                HealthCheckRequest.getDefaultInstance(),
                HealthCheckResponse.getDefaultInstance(),
                (caller, request, reply) -> check(request, reply));
        rpcs.unary(
                SERVICE + "List",
                HealthListRequest.getDefaultInstance(),
                HealthListResponse.getDefaultInstance(),
                (caller, request, reply) -> list(reply));
        rpcs.streaming(
                SERVICE + "Watch",
                HealthCheckRequest.getDefaultInstance(),
                HealthCheckResponse.getDefaultInstance(),
                (caller, responses) -> new Watcher(responses));
    }

    /** Sets whether a leader is known. */
    public synchronized void setHasLeader(boolean hasLeader) {
        this.hasLeader = hasLeader;
        update();
    }

    /** Sets whether an alarm is raised. */
    public synchronized void setHasAlarm(boolean hasAlarm) {
        this.hasAlarm = hasAlarm;
        update();
    }

    private void update() {
        if (!isStopping) {
            setStatus(KV, hasLeader && !hasAlarm ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
        }
    }

    /** Reports all services as NOT_SERVING at shutdown, so that clients move to other members. */
    public synchronized void stop() {
        isStopping = true;
        Set.copyOf(statuses.keySet()).forEach(service -> setStatus(service, ServingStatus.NOT_SERVING));
    }

    private void setStatus(String service, ServingStatus status) {
        if (statuses.put(service, status) != status) {
            watchers.stream()
                    .filter(watcher -> service.equals(watcher.service))
                    .forEach(watcher -> watcher.sendStatus(status));
        }
    }

    private synchronized void check(HealthCheckRequest request, Reply reply) {
        ServingStatus status = statuses.get(request.getService());
        if (status == null) {
            reply.fail(new RpcError(Code.NOT_FOUND, "unknown service"));
        } else {
            reply.send(response(status).toByteArray());
        }
    }

    private synchronized void list(Reply reply) {
        HealthListResponse.Builder all = HealthListResponse.newBuilder();
        statuses.forEach((service, status) -> all.putStatuses(service, response(status)));
        reply.send(all.build().toByteArray());
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    /** One Watch call. Receives every status change, or SERVICE_UNKNOWN if the service does not exist. */
    private final class Watcher implements Requests<HealthCheckRequest> {
        private final Responses responses;
        private String service = "";
        private boolean hasStarted;

        Watcher(Responses responses) {
            this.responses = responses;
        }

        @Override
        public void next(HealthCheckRequest request) {
            if (hasStarted) {
                return;
            }
            hasStarted = true;
            synchronized (HealthService.this) {
                ServingStatus status = statuses.get(request.getService());
                if (status != null) { // No service is added later, so an unknown name, of any length, need not be kept.
                    service = request.getService();
                    watchers.add(this);
                }
                sendStatus(status == null ? ServingStatus.SERVICE_UNKNOWN : status);
            }
        }

        private void sendStatus(ServingStatus status) {
            responses.send(response(status).toByteArray());
        }

        @Override
        public void closed() {
            synchronized (HealthService.this) {
                watchers.remove(this);
            }
        }
    }
}
