package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.transport.SocketServer;
import io.fairlead.server.zookeeper.ZooKeeperRules;
import java.util.List;
import java.util.stream.Stream;

/** ZooKeeper's protocol and the HTTP API for znodes, if a port is set. */
public final class ZooKeeperModule implements AdapterModule {
    private static final Option PORT = Option.of(
            "zookeeper-port",
            ValueType.NUMBER,
            "0",
            "Port for ZooKeeper clients, which use 2181 by default. Set it on all members or on"
                    + " none. 0 disables the ZooKeeper protocol.");
    private static final Option SERVICES_PATH = Option.of(
            "zookeeper-services-path",
            ValueType.TEXT,
            "/services",
            "Base znode of Curator service discovery. It is synchronized with the service registry in both"
                    + " directions: instances below it appear in the registry, and available instances of the"
                    + " registry's default namespace and group appear below it.");

    @Override
    public List<Option> options() {
        return Stream.concat(Stream.of(PORT, SERVICES_PATH), ZooKeeperOptions.ALL.stream())
                .toList();
    }

    @Override
    public List<LimitGroup> limits() {
        return List.of(ZooKeeperLimits.GROUP);
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        String path = rules(values).servicesPath();
        if (!TreePaths.isValid(path)) {
            problems.add("--zookeeper-services-path is '" + path + "', must be a path such as /services");
        }
        values.number(PORT, 0, OptionValues.MAX_PORT, problems);
        ZooKeeperOptions.validate(values, problems);
    }

    /** Reads the options for {@code ClientRules}. */
    public static ZooKeeperRules rules(OptionValues values) {
        return new ZooKeeperRules(
                (int) values.number(PORT), values.text(SERVICES_PATH).replaceFirst("/$", ""));
    }

    @Override
    public Protocol protocol() {
        return Protocol.HTTP; // The znode routes belong to the native API.
    }

    @Override
    public void start(AdapterContext context) {
        ZooKeeperRules rules = context.config().clients().zooKeeper();
        if (rules.port() == 0) {
            return;
        }
        ZooKeeperOptions options = ZooKeeperOptions.read(
                context.options(), context.replica().memory().maxResponseBytes());
        context.replica().admission().allowTreeRequests(options.raisedCommandBytes());
        if (options.hasSasl()) {
            context.authenticator().storeSaslSecrets();
        }
        SocketServer server = context.host().socketServer("zookeeper", true);
        CallerExecutor.bind(server.loop());
        ZooKeeperAdapter adapter = new ZooKeeperAdapter(context, options, server.loop());
        adapter.addTo(context.routes());
        for (HostPortUrl address : context.config().onClientHosts(rules.port())) {
            server.listen(address, channel -> adapter.serve(channel, () -> SocketServer.commonName(channel)));
        }
    }
}
