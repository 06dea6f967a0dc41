package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import java.util.Set;

/**
 * When the instances of other protocols get the payload from which Spring Cloud ZooKeeper reads metadata. A payload names
 * its class, and a Curator client that expects another class fails to read the whole service.
 */
enum SpringPayload {
    /** While Spring Cloud applications are registered, and no other Curator clients. */
    AUTO,
    ALWAYS,
    NEVER;

    static final String SPRING_CLASS = "org.springframework.cloud.zookeeper.discovery.ZookeeperInstance";
    static final String DUBBO_CLASS = "org.apache.dubbo.registry.zookeeper.ZookeeperInstance";

    /** The framework that has registered an instance. */
    enum Framework {
        SPRING,
        /** It reads only the instances of Dubbo, which have their own payload. */
        DUBBO,
        OTHER;

        static Framework of(ByteString data) {
            String text = data.toStringUtf8();
            if (text.contains(SPRING_CLASS)) {
                return SPRING;
            }
            return text.contains(DUBBO_CLASS) ? DUBBO : OTHER;
        }
    }

    boolean isUsedAmong(Set<Framework> registered) {
        return this == ALWAYS
                || (this == AUTO && registered.contains(Framework.SPRING) && !registered.contains(Framework.OTHER));
    }
}
