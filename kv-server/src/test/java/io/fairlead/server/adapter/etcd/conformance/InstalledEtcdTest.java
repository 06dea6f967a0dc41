package io.fairlead.server.adapter.etcd.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.EtcdProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reports a skipped test if etcd is not installed, to show that the conformance tests ran only against Fairlead. */
@Tag("extended")
class InstalledEtcdTest {
    @Test
    void etcd_is_installed_for_the_conformance_tests() throws Exception {
        assumeTrue(EtcdProcess.isInstalled(), "no etcd is installed: apt-get install etcd-server etcd-client");
    }
}
