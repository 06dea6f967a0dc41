package trial;

import org.apache.dubbo.common.URL;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.registry.Registry;
import org.apache.dubbo.registry.RegistryFactory;
import org.apache.dubbo.rpc.model.ApplicationModel;

/** Registers a provider, and prints the ports of all. Arguments: the URL of a registry, and a port. */
public class Dubbo {
    private static final String SERVICE = "/shop.Orders?interface=shop.Orders&version=1.0&category=providers";

    public static void main(String[] arguments) throws Exception {
        ApplicationModel application = ApplicationModel.defaultModel();
        application.getApplicationConfigManager().setApplication(new ApplicationConfig("shop"));
        URL url = URL.valueOf(arguments[0]).setScopeModel(application);
        Registry registry = application.getExtension(RegistryFactory.class, url.getProtocol()).getRegistry(url);
        registry.register(URL.valueOf("dubbo://127.0.0.1:" + arguments[1] + SERVICE + "&side=provider"));
        registry.subscribe(URL.valueOf("consumer://127.0.0.1" + SERVICE + "&side=consumer"), providers -> {
            System.out.println("ports " + providers.stream().map(URL::getPort).sorted().toList());
        });
        System.in.read();
    }
}
