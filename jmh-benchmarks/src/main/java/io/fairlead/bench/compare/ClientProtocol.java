package io.fairlead.bench.compare;

/** The protocol that clients use. Products with only one protocol ignore this setting. */
enum ClientProtocol {
    /** The etcd gRPC API without TLS or authentication. */
    GRPC,
    /** The etcd gRPC API with TLS, which is also enabled between members. */
    TLS,
    /** The etcd gRPC API with authentication and role-based access control. */
    AUTH,
    /** etcd's API as JSON over HTTP/1.1. */
    GATEWAY,
    EUREKA,
    ZOOKEEPER
}
