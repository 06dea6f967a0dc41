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
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.model.FrameworkModel;

/**
 * One application calls another, which it finds as Dubbo 3 does: the registry is config centre and metadata centre too, and knows
 * applications, not interfaces. It prints the result whenever that changes. Arguments: the provider's name, its register mode,
 * and the registry URLs of the provider and the caller.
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
        System.setProperty("dubbo.application.service-discovery.migration", "FORCE_APPLICATION");
        ServiceConfig<Greeter> service = new ServiceConfig<>();
        service.setInterface(Greeter.class);
        service.setRef(whom -> "hello " + whom + " from " + arguments[0]);
        application(arguments[0], arguments[1], arguments[2]).protocol(new ProtocolConfig("dubbo", freePort())).service(service).start();

        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        reference.setScope("remote");
        reference.setTimeout(30_000);
        application("caller", "instance", arguments[3]).reference(reference).start();
        for (String last = ""; ; Thread.sleep(100)) {
            String result = call(reference.get());
            if (!result.equals(last)) {
                System.out.println("result " + result);
            }
            last = result;
        }
    }

    private static String call(Greeter greeter) {
        try {
            return greeter.greet("caller");
        } catch (RpcException e) {
            return e.getMessage().contains("No provider") ? "no provider" : e.toString();
        }
    }

    private static DubboBootstrap application(String name, String mode, String registry) {
        ApplicationConfig application = new ApplicationConfig(name);
        application.setRegisterMode(mode);
        application.setMetadataType("remote");
        application.setQosEnable(false);
        return DubboBootstrap.newInstance(new FrameworkModel()).application(application).registry(new RegistryConfig(registry));
    }
}
