package io.fairlead.server.embedded;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts an embedded cluster for a JUnit test class. Test methods and constructors receive it as a parameter of type
 * {@link EmbeddedKv}.
 *
 * <pre>{@code
 * @KvCluster(members = 3)
 * class OrderServiceTest {
 *     @Test
 *     void orders_are_taken_while_the_registry_has_no_leader(EmbeddedKv kv) {
 *         kv.leader().orElseThrow().kill();
 *     }
 * }
 * }</pre>
 *
 * <p>The cluster is started once per class. After each test, {@link EmbeddedKv#heal} ends partitions and pauses and
 * restarts stopped members. Stored data is kept from one test to the next.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(KvClusterExtension.class)
public @interface KvCluster {
    /**
     * The system property that has the members' client URLs, separated by commas, while the test class runs. It serves
     * settings that are read before a test method, such as those of {@code @SpringBootTest}. Classes that use it must
     * not run in parallel.
     */
    String ENDPOINTS_PROPERTY = "kvcluster.endpoints";

    /** The number of members, 1 to 9. */
    int members() default 1;

    /** Server flags for all members, as on the command line. */
    String[] options() default {};
}
