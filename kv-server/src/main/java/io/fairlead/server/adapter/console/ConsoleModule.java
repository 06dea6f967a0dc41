package io.fairlead.server.adapter.console;

import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.replica.Protocol;
import java.util.List;

/** The web console, on the client ports or on a port of its own. */
public final class ConsoleModule implements AdapterModule {
    private static final Option PORT = Option.of(
            "console-port",
            ValueType.NUMBER,
            "0",
            "Separate port for the web console. 0 serves the console on the client URLs. -1 disables the console.");

    @Override
    public List<Option> options() {
        return List.of(PORT);
    }

    @Override
    public void validate(OptionValues values, List<String> problems) {
        values.number(PORT, -1, OptionValues.MAX_PORT, problems);
    }

    /** Reads the options for {@code ClientRules}. */
    public static int port(OptionValues values) {
        return (int) values.number(PORT);
    }

    @Override
    public Protocol protocol() {
        return Protocol.HTTP;
    }

    @Override
    public void start(AdapterContext context) {
        int port = context.config().clients().consolePort();
        if (port == 0) {
            new Console().addTo(context.routes());
        } else if (port > 0) {
            WebRoutes own = new WebRoutes();
            new Console().addTo(own);
            context.host().serveWithAllApis(port, own); // The console calls the APIs like any client.
        }
    }
}
