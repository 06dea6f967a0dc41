package trial;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.model.FrameworkModel;

/**
 * One application calls another, which it finds as Dubbo 3 does: the registry is config centre and metadata centre too, and knows
 * applications, not interfaces. Arguments: the URL of a registry, and a name for the provider.
 */
public class DubboCalls {
    public interface Greeter {
        String greet(String whom);
    }

    /** Left to Dubbo, two providers that start at once both find 20880 free. */
    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    public static void main(String[] arguments) throws Exception {
        // Dubbo refuses to stay on loopback under its usual names.
        Path hosts = Files.writeString(Path.of(System.getProperty("user.home"), "hosts"), "127.0.0.1 provider\n");
        System.setProperty("jdk.net.hosts.file", hosts.toString());
        System.setProperty("DUBBO_IP_TO_BIND", "provider");
        ServiceConfig<Greeter> service = new ServiceConfig<>();
        service.setInterface(Greeter.class);
        service.setRef(whom -> "hello " + whom + " from " + arguments[1]);
        application(arguments[1], arguments[0]).protocol(new ProtocolConfig("dubbo", freePort())).service(service).start();

        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        reference.setScope("remote");
        reference.setTimeout(30_000);
        application("caller", arguments[0]).reference(reference).start();
        System.out.println(reference.get().greet("caller"));
        System.in.read();
    }

    private static DubboBootstrap application(String name, String registry) {
        ApplicationConfig application = new ApplicationConfig(name);
        application.setRegisterMode("instance");
        application.setMetadataType("remote");
        application.setQosEnable(false);
        return DubboBootstrap.newInstance(new FrameworkModel()).application(application).registry(new RegistryConfig(registry));
    }
}
