import java.lang.reflect.Method;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.runtime.distributed.Crypto;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;

/** Prints the settings of Apache's worker and of the connectors in the arguments: owner, name and default, separated by tabs. */
public class ConnectSettings {
  public static void main(String[] args) throws Exception {
    Method config = DistributedConfig.class.getDeclaredMethod("config", Crypto.class);
    config.setAccessible(true);
    print("worker", (ConfigDef) config.invoke(null, Crypto.SYSTEM));
    for (String name : args) print(name, ((Connector) Class.forName(name).getConstructor().newInstance()).config());
  }

  static void print(String owner, ConfigDef settings) {
    settings.configKeys().forEach((name, key) -> {
      String fallback = key.hasDefault() && key.defaultValue != null ? ConfigDef.convertToString(key.defaultValue, key.type) : "";
      System.out.println(owner + "\t" + name + "\t" + fallback);
    });
  }
}
