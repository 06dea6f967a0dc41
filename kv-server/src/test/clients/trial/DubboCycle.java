package trial;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Like SpringCycle, with the register mode as a further argument. */
public class DubboCycle {
    public interface Api {
        String call();
    }

    public interface First extends Api {}

    public interface Second extends Api {}

    public interface Third extends Api {}

    public static class Provider implements First, Second, Third {
        @Override
        public String call() {
            return CycleLoad.serve();
        }
    }

    public static void main(String[] arguments) throws Exception {
        // Dubbo refuses to stay on loopback under its usual names.
        Path hosts = Files.writeString(Path.of(System.getProperty("user.home"), "hosts"), "127.0.0.1 provider\n");
        System.setProperty("jdk.net.hosts.file", hosts.toString());
        System.setProperty("DUBBO_IP_TO_BIND", "provider");
        List<Class<?>> types = List.of(First.class, Second.class, Third.class);
        int index = Integer.parseInt(arguments[0]);
        ApplicationConfig application = new ApplicationConfig("dubbo-" + index);
        application.setRegisterMode(arguments[4]);
        application.setQosEnable(false);
        ServiceConfig<Api> service = new ServiceConfig<>();
        service.setInterface(types.get(index));
        service.setRef(new Provider());
        ReferenceConfig<Api> next = new ReferenceConfig<>();
        next.setInterface(types.get((index + 1) % 3));
        next.setCheck(false);
        next.setRetries(0);
        next.setTimeout(30_000);
        DubboBootstrap dubbo = DubboBootstrap.getInstance()
                .application(application)
                .registry(new RegistryConfig(arguments[1] + "://127.0.0.1:" + arguments[2]))
                .protocol(new ProtocolConfig("dubbo", Integer.parseInt(arguments[3])))
                .service(service)
                .reference(next)
                .start();
        CycleLoad.run(next.get()::call);
        dubbo.stop();
        CycleLoad.exit();
    }
}
