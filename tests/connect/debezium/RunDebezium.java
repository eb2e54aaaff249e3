import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.*;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Runs the task of the connector class in the argument without a worker. It first prints Debezium's options. Then an input line { config, offset } starts a task, and the
 * next line stops it. Each output line is JSON.
 */
public class RunDebezium {
  static final ObjectMapper json = new ObjectMapper();
  static final JsonConverter converter = new JsonConverter();
  static final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  @SuppressWarnings("unchecked")
  public static void main(String[] arguments) throws Exception {
    System.setOut(System.err);
    converter.configure(Map.of("replace.null.with.default", "false"), false);
    Map<String, String> options = new TreeMap<>();
    SourceConnector connector = (SourceConnector) Class.forName(arguments[0]).getConstructor().newInstance();
    connector.config().configKeys().forEach((name, key) -> options.put(name, Objects.toString(key.defaultValue, null)));
    ((io.debezium.config.Field.Set) Class.forName(arguments[0] + "Config").getField("ALL_FIELDS").get(null))
        .forEach(field -> options.put(field.name(), field.defaultValueAsString()));
    print(Map.of("options", options));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = in.readLine()) != null; ) {
      Map<String, Object> request = json.readValue(line, Map.class);
      Map<String, String> config = (Map<String, String>) request.get("config");
      Map<String, Object> offset = (Map<String, Object>) request.get("offset");
      if (offset != null) offset.replaceAll((name, value) -> value instanceof Integer small ? (Object) small.longValue() : value);
      Map<String, Object>[] stored = new Map[] {offset};
      SourceTask task = (SourceTask) connector.taskClass().getConstructor().newInstance();
      try {
        task.initialize(contextOf(config, stored));
        task.start(config);
        while (!in.ready()) {
          for (SourceRecord record : Objects.requireNonNullElse(task.poll(), List.<SourceRecord>of())) {
            print(Map.of("record", textsOf(record)));
            stored[0] = (Map<String, Object>) record.sourceOffset();
            task.commitRecord(record, null);
          }
          task.commit();
        }
      } catch (Exception error) {
        StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        print(Map.of("error", trace.toString()));
      }
      in.readLine();
      task.stop();
      print(Map.of("stopped", true));
    }
    System.exit(0);
  }

  static Map<String, Object> textsOf(SourceRecord record) {
    List<List<String>> headers = new ArrayList<>();
    record.headers().forEach(header -> headers.add(List.of(header.key(), textOf(header.schema(), header.value()))));
    return Map.of("topic", record.topic(), "key", textOf(record.keySchema(), record.key()), "value", textOf(record.valueSchema(), record.value()),
        "headers", headers, "offset", record.sourceOffset());
  }

  static String textOf(Schema schema, Object value) {
    byte[] bytes = converter.fromConnectData("topic", schema, value);
    return bytes == null ? "null" : new String(bytes, StandardCharsets.UTF_8);
  }

  static void print(Object line) throws IOException {
    out.println(json.writeValueAsString(line));
  }

  static SourceTaskContext contextOf(Map<String, String> config, Map<String, Object>[] stored) {
    return new SourceTaskContext() {
      public Map<String, String> configs() { return config; }
      public PluginMetrics pluginMetrics() { return null; }
      public OffsetStorageReader offsetStorageReader() {
        return new OffsetStorageReader() {
          public <T> Map<String, Object> offset(Map<String, T> partition) { return stored[0]; }
          public <T> Map<Map<String, T>, Map<String, Object>> offsets(Collection<Map<String, T>> partitions) {
            Map<Map<String, T>, Map<String, Object>> offsets = new HashMap<>();
            partitions.forEach(partition -> offsets.put(partition, stored[0]));
            return offsets;
          }
        };
      }
    };
  }
}
