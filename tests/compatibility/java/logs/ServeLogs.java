import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/** Loads orders-0 of each log directory with the code of Apache Kafka's broker, and writes its fetches to served.json there. */
public class ServeLogs {
  public static void main(String[] directories) throws Exception {
    KafkaScheduler scheduler = new KafkaScheduler(1);
    scheduler.startup();
    for (String directory : directories) {
      String served;
      try {
        served = serve(directory, scheduler);
      } catch (RuntimeException error) {
        served = "{\"hasFailed\":true,\"committed\":[],\"all\":[]}";
      }
      Files.writeString(Path.of(directory, "served.json"), served);
    }
    System.exit(0);
  }

  static String serve(String directory, KafkaScheduler scheduler) throws Exception {
    UnifiedLog log = UnifiedLog.create(
        new File(directory, "orders-0"),
        new LogConfig(Map.of("index.interval.bytes", "150", "segment.index.bytes", "4096")),
        checkpoint(directory, "log-start-offset-checkpoint"),
        checkpoint(directory, "recovery-point-offset-checkpoint"),
        scheduler,
        new BrokerTopicStats(),
        Time.SYSTEM,
        900_000,
        new ProducerStateManagerConfig(Integer.MAX_VALUE, false),
        600_000,
        new LogDirFailureChannel(1),
        new File(directory, ".kafka_cleanshutdown").exists(),
        Optional.empty());
    try {
      log.updateHighWatermark(log.logEndOffset());
      return String.format(
          "{\"hasFailed\":false,\"startOffset\":%d,\"stableOffset\":%d,\"endOffset\":%d,\"committed\":%s,\"all\":%s}",
          log.logStartOffset(), log.lastStableOffset(), log.logEndOffset(),
          fetchAll(log, FetchIsolation.TXN_COMMITTED), fetchAll(log, FetchIsolation.LOG_END));
    } finally {
      log.close();
    }
  }

  static List<String> fetchAll(UnifiedLog log, FetchIsolation isolation) throws Exception {
    List<String> fetches = new ArrayList<>();
    long offset = log.logStartOffset();
    while (true) {
      FetchDataInfo fetched = log.read(offset, 1_048_576, isolation, true);
      ByteBuffer bytes = ByteBuffer.allocate(fetched.records.sizeInBytes());
      long next = offset;
      for (RecordBatch batch : fetched.records.batches()) {
        batch.writeTo(bytes);
        next = batch.nextOffset();
      }
      if (next <= offset) return fetches;
      List<String> aborted = new ArrayList<>();
      for (var transaction : fetched.abortedTransactions.orElse(List.of()))
        aborted.add(String.format("{\"producerId\":%d,\"firstOffset\":%d}", transaction.producerId(), transaction.firstOffset()));
      String encoded = Base64.getEncoder().encodeToString(bytes.array());
      fetches.add(String.format("{\"offset\":%d,\"bytes\":\"%s\",\"aborted\":%s}", offset, encoded, aborted));
      offset = next;
    }
  }

  static long checkpoint(String directory, String name) throws Exception {
    Path path = Path.of(directory, name);
    if (!Files.exists(path)) return 0;
    for (String line : Files.readAllLines(path)) if (line.startsWith("orders 0 ")) return Long.parseLong(line.split(" ")[2]);
    return 0;
  }
}
