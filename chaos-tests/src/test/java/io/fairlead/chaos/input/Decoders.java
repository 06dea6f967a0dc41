package io.fairlead.chaos.input;

import io.fairlead.chaos.history.HistoryInput;
import io.fairlead.kv.StoreInput;
import io.fairlead.kv.lease.LeaseInput;
import io.fairlead.raft.netty.codec.PeerInput;
import io.fairlead.raft.session.SessionInput;
import io.fairlead.raft.storage.StorageInput;
import io.fairlead.server.ServerInput;
import io.fairlead.server.adapter.consul.ConsulFilterInput;
import io.fairlead.server.adapter.consul.ConsulInput;
import io.fairlead.server.adapter.dns.DnsInput;
import io.fairlead.server.adapter.etcd.gateway.GatewayInput;
import io.fairlead.server.adapter.etcd2.Etcd2Input;
import io.fairlead.server.adapter.eureka.EurekaInput;
import io.fairlead.server.adapter.nacos.NacosInput;
import io.fairlead.server.adapter.nacos.NacosRequestInput;
import io.fairlead.server.adapter.rest.RestInput;
import io.fairlead.server.adapter.springconfig.SpringInput;
import io.fairlead.server.adapter.xds.XdsInput;
import io.fairlead.server.adapter.zookeeper.ZooKeeperConnectionInput;
import io.fairlead.server.adapter.zookeeper.ZooKeeperInput;
import io.fairlead.server.api.http.WebInput;
import io.fairlead.server.auth.AuthInput;
import io.fairlead.server.service.configcenter.ConfigInput;
import io.fairlead.server.service.registry.RegistryInput;
import io.fairlead.server.settings.SettingsInput;
import io.fairlead.server.tls.TlsInput;
import io.fairlead.server.transport.GrpcFramingInput;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Lists all fuzz targets, from the peer protocol to configuration files. */
final class Decoders {
    static final List<Decoder> ALL = Stream.<Callable<List<Decoder>>>of(
                    PeerInput::decoders,
                    StorageInput::decoders,
                    SessionInput::decoders,
                    StoreInput::decoders,
                    LeaseInput::decoders,
                    GrpcFramingInput::decoders,
                    GatewayInput::decoders,
                    RegistryInput::decoders,
                    RestInput::decoders,
                    EurekaInput::decoders,
                    WebInput::decoders,
                    NacosInput::decoders,
                    ConsulInput::decoders,
                    ZooKeeperInput::decoders,
                    ZooKeeperConnectionInput::decoders,
                    NacosRequestInput::decoders,
                    ConsulFilterInput::decoders,
                    DnsInput::decoders,
                    XdsInput::decoders,
                    Etcd2Input::decoders,
                    ConfigInput::decoders,
                    SpringInput::decoders,
                    SettingsInput::decoders,
                    ServerInput::decoders,
                    TlsInput::decoders,
                    AuthInput::decoders,
                    HistoryInput::fuzzDecoders)
            .flatMap(all -> loadDecoders(all).stream())
            .toList();

    private Decoders() {}

    private static List<Decoder> loadDecoders(Callable<List<Decoder>> all) {
        try {
            return all.call();
        } catch (Exception e) {
            throw new IllegalStateException("a sample cannot be written", e);
        }
    }
}
