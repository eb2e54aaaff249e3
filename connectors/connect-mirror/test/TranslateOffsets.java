import java.time.Duration;
import java.util.Map;
import org.apache.kafka.connect.mirror.RemoteClusterUtils;

/** Prints the position of a group in a copy, as Apache's client reads it: bootstrap.servers, source cluster, group. */
public class TranslateOffsets {
  public static void main(String[] args) throws Exception {
    Map<String, Object> properties = Map.of("bootstrap.servers", args[0]);
    RemoteClusterUtils.translateOffsets(properties, args[1], args[2], Duration.ofSeconds(60))
        .forEach((partition, offset) -> System.out.println(partition + " " + offset.offset()));
  }
}
