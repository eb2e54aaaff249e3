import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.WindowedSerdes;

/** Runs one program of the benchmark with Apache Kafka Streams. The same as subject.ts. */
public final class StreamsSubject {
  static final OperatingSystemMXBean SYSTEM = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  static long seen;
  static long start;

  public static void main(String[] arguments) {
    String program = arguments[1];
    long count = Long.parseLong(arguments[2]);
    long first = count / 2;
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> events = builder.<String, String>stream("events").peek((key, value) -> {
      seen++;
      if (seen == first) start = SYSTEM.getProcessCpuTime();
      if (seen != count) return;
      System.out.println(Math.round((count - first) * 1e9 / (SYSTEM.getProcessCpuTime() - start)));
      Runtime.getRuntime().halt(0);
    });
    switch (program) {
      case "stateless": events.filter((key, value) -> value.length() > 10).mapValues(value -> value.toUpperCase()).to("results"); break;
      case "aggregate": events.groupByKey().count().toStream().to("results", Produced.with(Serdes.String(), Serdes.Long())); break;
      case "windowed":
        events.groupByKey().windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1))).count().toStream()
            .to("results", Produced.with(WindowedSerdes.timeWindowedSerdeFrom(String.class, 60_000), Serdes.Long()));
        break;
      default: events.join(builder.<String, String>table("users"), (event, user) -> event + user).to("results");
    }
    Properties config = new Properties();
    config.put("application.id", "bench-java-" + program + "-" + ProcessHandle.current().pid());
    config.put("bootstrap.servers", arguments[0]);
    config.put("state.dir", arguments[3]);
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("auto.offset.reset", "earliest");
    config.put("default.key.serde", Serdes.StringSerde.class.getName());
    config.put("default.value.serde", Serdes.StringSerde.class.getName());
    config.put("dsl.store.suppliers.class", "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers");
    new KafkaStreams(builder.build(), config).start();
  }
}
