package io.fairlead.bench.compare;

/** How clients come in. A peer that speaks one protocol only is asked in that. */
enum Way {
    /** etcd's API, as it is without further flags. */
    GRPC,
    /** The same encrypted, between members too. */
    TLS,
    /** The same as a user with a role. */
    AUTH,
    /** etcd's API as JSON over HTTP/1.1. */
    GATEWAY,
    EUREKA,
    ZOOKEEPER
}
