import com.fasterxml.jackson.databind.ObjectMapper;
import com.mongodb.kafka.connect.*;
import com.mongodb.kafka.connect.sink.MongoSinkTask;
import com.mongodb.kafka.connect.source.MongoSourceTask;
import java.io.*;
import java.util.*;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.*;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Runs MongoDB's tasks without a worker. Each input line is a request, and gets one line of JSON. Keys and values are texts of JsonConverter. */
public class RunMongoConnector {
  public record Text(String topic, String key, String value) {}
  public record Stored(Map<String, ?> partition, Map<String, Object> offset) {}
  public record Request(Map<String, String> source, Stored stored, int count, Map<String, String> sink, List<Text> records) {}

  static final JsonConverter converter = new JsonConverter();

  public static void main(String[] arguments) throws Exception {
    PrintStream out = System.out;
    System.setOut(System.err);
    converter.configure(Map.of(), false);
    ObjectMapper json = new ObjectMapper();
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = in.readLine()) != null; ) {
      try {
        Request request = json.readValue(line, Request.class);
        out.println(json.writeValueAsString(request.source != null ? read(request) : request.sink != null ? write(request) : options()));
      } catch (Exception error) {
        out.println(json.writeValueAsString(Map.of("error", error + " " + error.getCause())));
      }
    }
    System.exit(0);
  }

  static Object options() {
    return Map.of("source", new MongoSourceConnector().config().names(), "sink", new MongoSinkConnector().config().names());
  }

  static Object read(Request request) {
    MongoSourceTask task = new MongoSourceTask();
    task.initialize(contextOf(request));
    task.start(request.source);
    try {
      List<SourceRecord> records = new ArrayList<>();
      while (records.size() < request.count) records.addAll(Objects.requireNonNullElse(task.poll(), List.of()));
      SourceRecord last = records.get(request.count - 1);
      List<Text> texts = records.stream().limit(request.count)
          .map(one -> new Text(one.topic(), textOf(one.keySchema(), one.key()), textOf(one.valueSchema(), one.value()))).toList();
      return Map.of("records", texts, "stored", new Stored(last.sourcePartition(), new HashMap<>(last.sourceOffset())));
    } finally {
      task.stop();
    }
  }

  static Object write(Request request) {
    List<SinkRecord> records = new ArrayList<>();
    for (Text text : request.records) {
      SchemaAndValue key = dataOf(text.key), value = dataOf(text.value);
      records.add(new SinkRecord(text.topic, 0, key.schema(), key.value(), value.schema(), value.value(), records.size(), 5L, TimestampType.CREATE_TIME));
    }
    MongoSinkTask task = new MongoSinkTask();
    task.start(request.sink);
    try {
      task.put(records);
      return Map.of();
    } finally {
      task.stop();
    }
  }

  static String textOf(Schema schema, Object value) {
    byte[] bytes = converter.fromConnectData("topic", schema, value);
    return bytes == null ? null : new String(bytes);
  }

  static SchemaAndValue dataOf(String text) {
    return converter.toConnectData("topic", text == null ? null : text.getBytes());
  }

  static SourceTaskContext contextOf(Request request) {
    return new SourceTaskContext() {
      public Map<String, String> configs() { return request.source; }
      public PluginMetrics pluginMetrics() { return null; }
      public OffsetStorageReader offsetStorageReader() {
        return new OffsetStorageReader() {
          public <T> Map<String, Object> offset(Map<String, T> partition) {
            return request.stored != null && request.stored.partition.equals(partition) ? request.stored.offset : null;
          }
          public <T> Map<Map<String, T>, Map<String, Object>> offsets(Collection<Map<String, T>> partitions) {
            throw new UnsupportedOperationException();
          }
        };
      }
    };
  }
}
