package trial;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;

/** Arguments: the servers, and the name of a service. */
public class OldNacos {
    public static void main(String[] arguments) throws Exception {
        NamingService naming = NacosFactory.createNamingService(arguments[0]);
        naming.registerInstance(arguments[1], "127.0.0.1", 1);
        naming.subscribe(arguments[1], event -> {
            var ports = ((NamingEvent) event).getInstances().stream().map(Instance::getPort);
            System.out.println("ports " + ports.sorted().toList());
        });
        NacosFactory.createConfigService(arguments[0])
                .addListener(arguments[1] + ".properties", "DEFAULT_GROUP", new AbstractListener() {
                    @Override
                    public void receiveConfigInfo(String content) {
                        System.out.println(content);
                    }
                });
        System.in.read();
    }
}
