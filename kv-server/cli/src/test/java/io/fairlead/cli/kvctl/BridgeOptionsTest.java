package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.embedded.process.FreePort;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the arguments of {@code kvctl bridge} that are refused before it connects. */
class BridgeOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --dry-run | --peer is missing
            --peer | Missing required parameter
            --peer eureka://PEER | use nacos://
            --peer nacos://user:secret@PEER | put credentials into --peer-user
            --peer consul://PEER?token=secret | only zookeeper:// has parameters
            --peer fairlead://PEER | name both sites
            --peer consul://PEER -n a -n b | has no namespaces
            --peer nacos://PEER -n a=c -n b=c | name each namespace once
            --peer nacos://PEER --service a=c --service b=c | mapped only once
            --peer nacos://PEER --prefix a | Nacos has no keys
            --peer nacos://PEER --peer-token secret | takes no token
            --peer nacos://PEER --copy-ttl 1s | from 10s to 24h
            --dry-run direction to-peer | applies only to running a bridge
            direction both | use from-peer
            """)
    void invalid_arguments_are_explained(String arguments, String message) {
        String unused = "127.0.0.1:" + FreePort.next();
        CommandRun run = CommandRun.runKvctl(
                Map.of("KVCTL_ENDPOINTS", unused), "", ("bridge " + arguments.replace("PEER", unused)).split(" ", -1));

        assertThat(run.err()).contains(message).doesNotContain("secret");
        assertThat(run.exitCode()).isEqualTo(128);
    }
}
