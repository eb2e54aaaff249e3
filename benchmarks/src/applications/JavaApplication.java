import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** The application with Java's clients. application.ts describes jobs and results. */
public class JavaApplication {
  public record Job(String broker, String topic, String codec, String truststore, int producers, int consumers, int rate, long warmupMs, long durationMs, long backlog, long maxUnread) {}

  public record Result(long records, double elapsedMs, long acknowledged, double p50, double p99) {}

  static final byte[][] values = new byte[512][];

  final Job job;
  final AtomicLong acknowledged = new AtomicLong(), read = new AtomicLong();
  final List<Double> latencies = Collections.synchronizedList(new ArrayList<>());
  final Set<Thread> assigned = ConcurrentHashMap.newKeySet();
  volatile long measuredFrom = Long.MAX_VALUE;
  volatile boolean isProducing = true, isReading = true;
  volatile Throwable failure;

  JavaApplication(Job job) {
    this.job = job;
  }

  public static void main(String[] arguments) {
    var random = new Random();
    for (int index = 0; index < values.length; index++) {
      var text = new StringBuilder();
      while (text.length() < 1024)
        text.append("{\"customer\":%d,\"article\":\"a-%d\",\"state\":\"paid\"},".formatted(random.nextInt(1_000_000), random.nextInt(1_000_000)));
      values[index] = text.substring(0, 1024).getBytes();
    }
    var json = new ObjectMapper();
    for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
      try {
        System.out.println(json.writeValueAsString(new JavaApplication(json.readValue(lines.nextLine(), Job.class)).result()));
      } catch (Throwable error) {
        System.out.println("failed with " + error);
      }
    }
  }

  Result result() throws Throwable {
    var consumers = start(job.consumers, this::consume);
    try {
      until(() -> assigned.size() == job.consumers && (job.producers == 0 || read.get() >= job.backlog));
      return measure();
    } finally {
      isProducing = isReading = false;
      for (var consumer : consumers) consumer.join();
    }
  }

  Result measure() throws Throwable {
    var producers = start(job.producers, this::produce);
    Thread.sleep(job.warmupMs);
    System.out.println("edge");
    measuredFrom = System.nanoTime();
    long firstAcknowledged = acknowledged.get(), firstRead = read.get();
    if (job.producers > 0) Thread.sleep(job.durationMs);
    else until(() -> read.get() >= job.backlog);
    System.out.println("edge");
    double elapsedMs = (System.nanoTime() - measuredFrom) / 1e6;
    long records = Math.min(job.producers > 0 ? acknowledged.get() - firstAcknowledged : Long.MAX_VALUE, job.consumers > 0 ? read.get() - firstRead : Long.MAX_VALUE);
    isProducing = false;
    for (var producer : producers) producer.join();
    until(() -> job.consumers == 0 || read.get() >= job.backlog + acknowledged.get());
    Collections.sort(latencies);
    return new Result(records, elapsedMs, acknowledged.get(), percentile(0.5), percentile(0.99));
  }

  void produce() {
    var settings = settings(Map.of("compression.type", job.codec, "linger.ms", 5, "batch.size", 131_072, "buffer.memory", 256L << 20));
    var done = new AtomicLong();
    Callback onResponse = (metadata, error) -> {
      if (error != null) failure = error;
      else acknowledged.incrementAndGet();
      done.incrementAndGet();
    };
    try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.partitionsFor(job.topic);
      long began = System.nanoTime();
      for (long sent = 0; isProducing; sent++) {
        long due = job.rate > 0 ? began + sent * job.producers * 1_000_000_000L / job.rate : System.nanoTime();
        while (due > System.nanoTime() || sent - done.get() >= 16_000) LockSupport.parkNanos(1_000_000);
        while (isProducing && job.backlog + acknowledged.get() - read.get() > job.maxUnread) LockSupport.parkNanos(1_000_000);
        producer.send(new ProducerRecord<>(job.topic, ByteBuffer.allocate(8).putLong(due).array(), values[(int) (sent % values.length)]), onResponse);
      }
    }
  }

  void consume() {
    var settings = settings(Map.of("group.id", job.topic + "-" + job.rate, "heartbeat.interval.ms", 100, "auto.offset.reset", "earliest", "max.poll.records", 10_000));
    try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(job.topic));
      while (isReading) {
        var records = consumer.poll(Duration.ofMillis(50));
        long now = System.nanoTime();
        if (!assigned.contains(Thread.currentThread()) && !consumer.assignment().isEmpty()) assigned.add(Thread.currentThread());
        for (var record : records) {
          long due = ByteBuffer.wrap(record.key()).getLong();
          // At peak throughput, a list of all latencies would take CPU time from the brokers.
          boolean isSampled = job.rate > 0 || record.offset() % 16 == 0;
          if (isSampled && due >= measuredFrom) latencies.add((now - due) / 1e6);
        }
        read.addAndGet(records.count());
      }
    }
  }

  Map<String, Object> settings(Map<String, Object> own) {
    var settings = new HashMap<>(own);
    settings.put("bootstrap.servers", job.broker);
    if (!job.truststore.isEmpty()) settings.putAll(Map.of("security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.location", job.truststore));
    return settings;
  }

  List<Thread> start(int count, Runnable work) {
    var threads = new ArrayList<Thread>();
    while (threads.size() < count) {
      var thread = new Thread(work);
      thread.setUncaughtExceptionHandler((ended, error) -> failure = error);
      thread.start();
      threads.add(thread);
    }
    return threads;
  }

  void until(BooleanSupplier isTrue) throws Throwable {
    long end = System.nanoTime() + 120_000_000_000L;
    while (failure == null && !isTrue.getAsBoolean()) {
      if (System.nanoTime() > end) throw new IllegalStateException("the group has read only " + read + " records");
      Thread.sleep(5);
    }
    if (failure != null) throw failure;
  }

  double percentile(double fraction) {
    return job.rate == 0 && latencies.isEmpty() ? 0 : latencies.get((int) Math.ceil(fraction * latencies.size()) - 1);
  }
}
