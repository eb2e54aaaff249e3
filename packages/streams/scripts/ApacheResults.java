import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestDataJsonConverter.TopologyJsonConverter;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.state.*;
import org.apache.kafka.streams.test.TestRecord;

/** Reads a program from each line, runs it through Apache's TopologyTestDriver, and prints its result; see apache-driver.ts. */
@SuppressWarnings({"unchecked", "rawtypes"})
public final class ApacheResults {
  static final ObjectMapper MAPPER = new ObjectMapper();
  static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  public static final class JsonSerde implements Serde<Object> {
    @Override public Serializer<Object> serializer() {
      return (topic, value) -> {
        try { return value == null ? null : MAPPER.writeValueAsBytes(value); } catch (Exception e) { throw new RuntimeException(e); }
      };
    }
    @Override public Deserializer<Object> deserializer() {
      return (topic, bytes) -> {
        try { return bytes == null ? null : MAPPER.readTree(bytes); } catch (Exception e) { throw new RuntimeException(e); }
      };
    }
  }

  static final Serde<Object> TEXT = (Serde) Serdes.String();
  static final Serde<Object> VALUE = new JsonSerde();
  static final Serde<Object> LONG = (Serde) Serdes.Long();

  public static void main(String[] arguments) throws Exception {
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      System.out.write(MAPPER.writeValueAsBytes(new ApacheResults(MAPPER.readTree(line)).run()));
      System.out.println();
    }
  }

  final JsonNode program;
  final StreamsBuilder builder = new StreamsBuilder();
  final Map<String, Object> variables = new HashMap<>();

  ApacheResults(JsonNode program) { this.program = program; }

  ObjectNode run() {
    ObjectNode result = JSON.objectNode();
    result.set("name", program.get("name"));
    Properties config = new Properties();
    config.put("application.id", "app");
    config.put("bootstrap.servers", "none:1");
    config.put("statestore.cache.max.bytes", program.path("cacheMaxBytes").asText("0"));
    config.put("default.key.serde", Serdes.String().getClass().getName());
    config.put("default.value.serde", JsonSerde.class.getName());
    boolean isOnDisk = program.path("isOnDisk").asBoolean();
    if (!isOnDisk) config.put("dsl.store.suppliers.class", "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers");
    boolean keepsWindows = program.path("keepsWindows").asBoolean();
    if (keepsWindows) config.put("dsl.store.suppliers.class", KeptWindows.class.getName());
    KeptWindows.hasCache = program.has("cacheMaxBytes");
    if (program.has("optimization")) config.put("topology.optimization", program.get("optimization").asText());
    try {
      Object subject = null;
      for (JsonNode step : program.get("steps")) subject = apply(subject, step);
      Topology topology = builder.build(config);
      result.put("topology", topology.describe().toString());
      try (TopologyTestDriver driver = new TopologyTestDriver(topology, config, Instant.ofEpochMilli(0))) {
        if (keepsWindows) KeptWindows.limitSearches(driver);
        for (JsonNode input : program.get("input")) {
          if (program.has("cacheMaxBytes")) pipeWithoutCommit(driver, input);
          else pipe(driver, input);
        }
        result.set("topics", topics(driver));
        if (program.path("hasOnlyTopics").asBoolean()) return result;
        // Java cannot join a streams group with a cogroup of a repartitioned stream.
        if (!program.get("name").asText().startsWith("cogroup")) result.set("groupTopology", groupTopology(driver, config));
        // A cache also returns windows that are too old for their store.
        if (!program.has("cacheMaxBytes") && !isOnDisk) result.set("stores", stores(driver));
      }
    } catch (Exception error) {
      Throwable cause = error;
      while (cause.getCause() != null) cause = cause.getCause();
      result.put("error", String.valueOf(cause.getMessage()));
    }
    return result;
  }

  static void pipe(TopologyTestDriver driver, JsonNode input) {
    if (input.get(0).asText().equals("advance")) {
      driver.advanceWallClockTime(Duration.ofMillis(input.get(1).asLong()));
      return;
    }
    driver.createInputTopic(input.get(0).asText(), TEXT.serializer(), VALUE.serializer())
        .pipeInput(new TestRecord<>(orNull(input.get(1)) == null ? null : input.get(1).asText(), orNull(input.get(2)), headers(input), input.get(3).asLong()));
  }

  static RecordHeaders headers(JsonNode input) {
    RecordHeaders headers = new RecordHeaders();
    if (input.size() > 4) for (JsonNode header : input.get(4)) headers.add(header.get(0).asText(), header.get(1).asText().getBytes(StandardCharsets.UTF_8));
    return headers;
  }

  /** The driver commits after each record, and so never has anything in its cache. This does what its `pipeInput` does, without the commit. */
  static void pipeWithoutCommit(TopologyTestDriver driver, JsonNode input) throws Exception {
    Field field = TopologyTestDriver.class.getDeclaredField("task");
    field.setAccessible(true);
    StreamTask task = (StreamTask) field.get(driver);
    if (input.get(0).asText().equals("commit")) {
      call(driver, "commit", task.prepareCommit(true));
      task.postCommit(true);
    } else {
      String topic = input.get(0).asText();
      Object partition = call(driver, "getInputTopicOrPatternPartition", topic);
      byte[] key = orNull(input.get(1)) == null ? null : input.get(1).asText().getBytes(StandardCharsets.UTF_8);
      byte[] value = VALUE.serializer().serialize(topic, orNull(input.get(2)));
      if (partition == null) call(driver, "pipeRecord", topic, input.get(3).asLong(), key, value, headers(input));
      else call(driver, "enqueueTaskRecord", topic, partition, input.get(3).asLong(), key, value, headers(input));
    }
    call(driver, "captureOutputsAndReEnqueueInternalResults");
    while (task.hasRecordsQueued()) {
      task.resumePollingForPartitionsWithAvailableSpace();
      task.updateLags();
      if (!task.isProcessable(0)) return;
      task.process(0);
      task.maybePunctuateStreamTime();
      call(driver, "captureOutputsAndReEnqueueInternalResults");
    }
  }

  static Object call(TopologyTestDriver driver, String name, Object... arguments) throws Exception {
    for (Method method : TopologyTestDriver.class.getDeclaredMethods()) {
      if (!method.getName().equals(name) || method.getParameterCount() != arguments.length) continue;
      if (name.equals("pipeRecord") && method.getParameterTypes()[1] != long.class) continue;
      method.setAccessible(true);
      return method.invoke(driver, arguments);
    }
    throw new NoSuchMethodException(name);
  }

  /** The topology as the first heartbeat of a member of a streams group has it. */
  static JsonNode groupTopology(TopologyTestDriver driver, Properties config) throws Exception {
    Field builder = TopologyTestDriver.class.getDeclaredField("internalTopologyBuilder");
    builder.setAccessible(true);
    Object subtopologies = callStatic(
        "org.apache.kafka.streams.processor.internals.StreamThread", "initBrokerTopology", new StreamsConfig(config), builder.get(driver));
    Object sent = callStatic(
        "org.apache.kafka.clients.consumer.internals.StreamsGroupHeartbeatRequestManager$HeartbeatState", "fromStreamsToHeartbeatRequest", subtopologies);
    return TopologyJsonConverter.write(new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies((List) sent), (short) 0);
  }

  static Object callStatic(String type, String name, Object... arguments) throws Exception {
    for (Method method : Class.forName(type).getDeclaredMethods()) {
      if (!method.getName().equals(name) || !method.getParameterTypes()[0].isInstance(arguments[0])) continue;
      method.setAccessible(true);
      return method.invoke(null, arguments);
    }
    throw new NoSuchMethodException(name);
  }

  static ObjectNode topics(TopologyTestDriver driver) {
    ObjectNode topics = JSON.objectNode();
    for (String topic : new TreeSet<>(driver.producedTopicNames())) {
      ArrayNode records = topics.putArray(topic);
      for (TestRecord<byte[], byte[]> record : driver.createOutputTopic(topic, new ByteArrayDeserializer(), new ByteArrayDeserializer()).readRecordsToList()) {
        ArrayNode one = records.addArray().add(latin(record.key())).add(latin(record.value())).add(record.timestamp());
        if (record.headers().toArray().length == 0) continue;
        ArrayNode headers = one.addArray();
        for (Header header : record.headers()) headers.addArray().add(header.key()).add(latin(header.value()));
      }
    }
    return topics;
  }

  static ObjectNode stores(TopologyTestDriver driver) {
    ObjectNode stores = JSON.objectNode();
    for (String name : new TreeSet<>(driver.getAllStateStores().keySet())) {
      if (name.toLowerCase().contains("subscription")) continue;
      KeyValueStore<Object, ValueAndTimestamp<Object>> table = driver.getTimestampedKeyValueStore(name);
      WindowStore<Object, ValueAndTimestamp<Object>> windows = driver.getTimestampedWindowStore(name);
      SessionStore<Object, Object> sessions = driver.getSessionStore(name);
      if (table != null) {
        ArrayNode entries = stores.putArray(name);
        try (KeyValueIterator<Object, ValueAndTimestamp<Object>> all = table.all()) {
          all.forEachRemaining(entry -> entries.addArray().add(keyText(entry.key)).add(text(entry.value.value())).add(entry.value.timestamp()));
        }
      } else if (windows != null) {
        ArrayNode entries = stores.putArray(name);
        try (KeyValueIterator<Windowed<Object>, ValueAndTimestamp<Object>> all = windows.all()) {
          all.forEachRemaining(entry -> entries.addArray().add(keyText(entry.key)).add(text(entry.value.value())).add(entry.value.timestamp()));
        }
      } else if (sessions != null) {
        ArrayNode entries = stores.putArray(name);
        try (KeyValueIterator<Windowed<Object>, Object> all = sessions.findSessions(0, Long.MAX_VALUE)) {
          all.forEachRemaining(entry -> entries.addArray().add(keyText(entry.key)).add(text(entry.value)));
        } catch (UnsupportedOperationException error) { stores.remove(name); }
      }
    }
    return stores;
  }

  static String latin(byte[] bytes) { return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1); }

  static JsonNode orNull(JsonNode node) { return node == null || node.isNull() ? null : node; }

  static JsonNode options(JsonNode step) { JsonNode last = step.get(step.size() - 1); return last.isObject() ? last : JSON.objectNode(); }

  static Named named(JsonNode options) { return Named.as(options.get("name").asText()); }

  static Consumed<Object, Object> consumed(JsonNode options) {
    Consumed<Object, Object> consumed = Consumed.with(TEXT, VALUE);
    return options.has("name") ? consumed.withName(options.get("name").asText()) : consumed;
  }

  static Grouped<Object, Object> grouped(JsonNode options) {
    Grouped<Object, Object> grouped = Grouped.with(TEXT, VALUE);
    return options.has("name") ? grouped.withName(options.get("name").asText()) : grouped;
  }

  /** Null without options for a store. */
  static Materialized materialized(JsonNode options, Serde<Object> value) {
    if (options.has("history")) {
      Duration history = Duration.ofMillis(options.get("history").asLong());
      return Materialized.as(Stores.persistentVersionedKeyValueStore(options.get("store").asText(), history)).withKeySerde((Serde) TEXT).withValueSerde((Serde) value);
    }
    if (options.has("store")) return Materialized.as(options.get("store").asText()).withKeySerde((Serde) keySerde(options)).withValueSerde((Serde) value);
    return options.has("materialized") ? Materialized.with(keySerde(options), value) : null;
  }

  static Serde<Object> keySerde(JsonNode options) {
    JsonNode windows = options.get("windowedKeys");
    if (windows == null) return TEXT;
    if (windows.asText().equals("sessions")) return (Serde) WindowedSerdes.sessionWindowedSerdeFrom(String.class);
    return (Serde) WindowedSerdes.timeWindowedSerdeFrom(String.class, windows.isNumber() ? windows.asLong() : Long.MAX_VALUE);
  }

  Object apply(Object subject, JsonNode step) {
    String operator = step.get(0).asText();
    String first = step.size() > 1 && step.get(1).isTextual() ? step.get(1).asText() : null;
    JsonNode options = options(step);
    boolean hasName = options.has("name");
    switch (operator) {
      case "as": variables.put(first, subject); return subject;
      case "from": return variables.get(first);
      case "stream": {
        List<String> topics = new ArrayList<>();
        if (first != null) topics.add(first); else step.get(1).forEach(topic -> topics.add(topic.asText()));
        return builder.stream(topics, consumed(options));
      }
      case "table": {
        Materialized store = materialized(options, VALUE);
        return store == null ? builder.table(first, consumed(options)) : builder.table(first, consumed(options), store);
      }
      case "globalTable": {
        Materialized store = materialized(options, VALUE);
        return store == null ? builder.globalTable(first, consumed(options)) : builder.globalTable(first, consumed(options), store);
      }
      case "store": builder.addStateStore(Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(first), TEXT, VALUE)); return subject;
      default:
    }
    if (subject instanceof KStream) return stream((KStream<Object, Object>) subject, operator, first, step, options, hasName);
    if (subject instanceof KTable) return table((KTable<Object, Object>) subject, operator, first, step, options, hasName);
    if (subject instanceof BranchedKStream) return branched((BranchedKStream<Object, Object>) subject, operator, first, options, hasName);
    if (operator.equals("cogroup")) {
      KGroupedStream<Object, Object> other = (KGroupedStream<Object, Object>) variables.get(first);
      Aggregator<Object, Object, Object> add = (k, v, aggregate) -> aggregated(step.get(2).asText(), v, aggregate);
      return subject instanceof CogroupedKStream ? ((CogroupedKStream<Object, Object>) subject).cogroup(other, add) : other.cogroup(add);
    }
    if (subject instanceof CogroupedKStream) return cogrouped((CogroupedKStream<Object, Object>) subject, first, options);
    return grouping(subject, operator, first, step, options, hasName);
  }

  static Object cogrouped(CogroupedKStream<Object, Object> cogrouped, String first, JsonNode options) {
    Initializer<Object> initializer = () -> initial(first);
    Duration grace = Duration.ofMillis(options.path("grace").asLong(0));
    Materialized store = materialized(options, VALUE);
    if (store == null) store = Materialized.with(TEXT, VALUE);
    Named name = options.has("name") ? named(options) : null;
    if (options.has("gap")) return cogrouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(Duration.ofMillis(options.get("gap").asLong()), grace)).aggregate(initializer, (k, one, two) -> merged(first, one, two), store);
    if (options.has("difference")) return cogrouped.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(options.get("difference").asLong()), grace)).aggregate(initializer, store);
    if (options.has("size")) return cogrouped.windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(options.get("size").asLong()), grace)).aggregate(initializer, store);
    return name == null ? cogrouped.aggregate(initializer, store) : cogrouped.aggregate(initializer, name, store);
  }

  Object stream(KStream<Object, Object> stream, String operator, String first, JsonNode step, JsonNode options, boolean hasName) {
    Object other = first == null ? null : variables.get(first);
    switch (operator) {
      case "filter": return hasName ? stream.filter((k, v) -> test(first, k, v), named(options)) : stream.filter((k, v) -> test(first, k, v));
      case "filterNot": return stream.filterNot((k, v) -> test(first, k, v));
      case "selectKey": return hasName ? stream.selectKey((k, v) -> key(first, k, v), named(options)) : stream.selectKey((k, v) -> key(first, k, v));
      case "map": return stream.map((k, v) -> pair(first, k, v));
      case "mapValues": return hasName ? stream.mapValues((k, v) -> value(first, k, v), named(options)) : stream.mapValues((k, v) -> value(first, k, v));
      case "flatMap": return stream.flatMap((k, v) -> pairs(first, k, v));
      case "flatMapValues": return stream.flatMapValues((k, v) -> values(v));
      case "peek": return stream.peek((k, v) -> { });
      case "foreach": stream.foreach((k, v) -> { }); return stream;
      case "split": return hasName ? stream.split(named(options)) : stream.split();
      case "merge": return hasName ? stream.merge((KStream) other, named(options)) : stream.merge((KStream) other);
      case "repartition": {
        Repartitioned<Object, Object> repartitioned = Repartitioned.with(TEXT, VALUE);
        if (hasName) repartitioned = repartitioned.withName(options.get("name").asText());
        return stream.repartition(repartitioned);
      }
      case "to": {
        Produced<Object, Object> produced = Produced.keySerde(options.has("windowedKeys") ? keySerde(options) : null);
        stream.to(first, hasName ? produced.withName(options.get("name").asText()) : produced);
        return stream;
      }
      case "toDynamic": stream.to(new org.apache.kafka.streams.processor.TopicNameExtractor<Object, Object>() {
        @Override public String extract(Object k, Object v, org.apache.kafka.streams.processor.RecordContext context) { return "out-" + keyText(k); }
        @Override public String toString() { return "TopicNameExtractor"; }
      }); return stream;
      case "toTable": {
        Materialized store = materialized(options, VALUE);
        if (store == null) return hasName ? stream.toTable(named(options)) : stream.toTable();
        return hasName ? stream.toTable(named(options), store) : stream.toTable(store);
      }
      case "groupBy": return stream.groupBy((k, v) -> key(first, k, v), grouped(options));
      case "groupByKey": return stream.groupByKey(grouped(options));
      case "process": {
        String[] stores = options.has("stores") ? MAPPER.convertValue(options.get("stores"), String[].class) : new String[0];
        ProcessorSupplier<Object, Object, Object, Object> supplier = () -> processor(first, stores);
        return hasName ? stream.process(supplier, named(options), stores) : stream.process(supplier, stores);
      }
      case "join": case "leftJoin": case "outerJoin": break;
      default: throw new IllegalArgumentException("stream: " + operator);
    }
    boolean left = operator.equals("leftJoin");
    ValueJoiner<Object, Object, Object> joiner = (one, two) -> joined(one, two);
    if (other instanceof GlobalKTable) {
      KeyValueMapper<Object, Object, Object> selector = (k, v) -> key(step.get(2).asText(), k, v);
      return left ? stream.leftJoin((GlobalKTable) other, selector, joiner) : stream.join((GlobalKTable) other, selector, joiner);
    }
    if (other instanceof KTable) {
      Joined<Object, Object, Object> joined = Joined.with(TEXT, VALUE, null);
      if (hasName) joined = joined.withName(options.get("name").asText());
      if (options.has("gracePeriod")) joined = joined.withGracePeriod(Duration.ofMillis(options.get("gracePeriod").asLong()));
      return left ? stream.leftJoin((KTable) other, joiner, joined) : stream.join((KTable) other, joiner, joined);
    }
    JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(options.get("difference").asLong()), Duration.ofMillis(options.path("grace").asLong(0)));
    if (options.has("before")) windows = windows.before(Duration.ofMillis(options.get("before").asLong()));
    if (options.has("after")) windows = windows.after(Duration.ofMillis(options.get("after").asLong()));
    StreamJoined<Object, Object, Object> streamJoined = StreamJoined.with(TEXT, VALUE, VALUE);
    if (hasName) streamJoined = streamJoined.withName(options.get("name").asText());
    if (options.has("store")) streamJoined = streamJoined.withStoreName(options.get("store").asText());
    KStream<Object, Object> right = (KStream<Object, Object>) other;
    if (operator.equals("outerJoin")) return stream.outerJoin(right, joiner, windows, streamJoined);
    return left ? stream.leftJoin(right, joiner, windows, streamJoined) : stream.join(right, joiner, windows, streamJoined);
  }

  Object branched(BranchedKStream<Object, Object> split, String operator, String first, JsonNode options, boolean hasName) {
    Branched<Object, Object> branch = hasName ? Branched.as(options.get("name").asText()) : null;
    switch (operator) {
      case "branch": return hasName ? split.branch((k, v) -> test(first, k, v), branch) : split.branch((k, v) -> test(first, k, v));
      case "defaultBranch": variables.putAll(hasName ? split.defaultBranch(branch) : split.defaultBranch()); return null;
      case "noDefaultBranch": variables.putAll(split.noDefaultBranch()); return null;
      default: throw new IllegalArgumentException("branches: " + operator);
    }
  }

  Object table(KTable<Object, Object> table, String operator, String first, JsonNode step, JsonNode options, boolean hasName) {
    Materialized store = materialized(options, VALUE);
    switch (operator) {
      case "filter": case "filterNot": {
        Predicate<Object, Object> predicate = (k, v) -> test(first, k, v);
        if (operator.equals("filterNot")) return store == null ? table.filterNot(predicate) : table.filterNot(predicate, store);
        if (store == null) return hasName ? table.filter(predicate, named(options)) : table.filter(predicate);
        return table.filter(predicate, store);
      }
      case "mapValues": {
        ValueMapperWithKey<Object, Object, Object> mapper = (k, v) -> value(first, k, v);
        return store == null ? table.mapValues(mapper) : table.mapValues(mapper, store);
      }
      case "transformValues": {
        ValueTransformerWithKeySupplier<Object, Object, Object> supplier = () -> new ValueTransformerWithKey<Object, Object, Object>() {
          @Override public void init(org.apache.kafka.streams.processor.ProcessorContext context) { }
          @Override public Object transform(Object k, Object v) { return value(first, k, v); }
          @Override public void close() { }
        };
        if (store != null) return table.transformValues(supplier, store);
        return hasName ? table.transformValues(supplier, named(options)) : table.transformValues(supplier);
      }
      case "toStream": return hasName ? table.toStream(named(options)) : table.toStream();
      case "groupBy": return table.groupBy((k, v) -> pair(first, k, v), grouped(options));
      case "suppress": {
        Suppressed.BufferConfig buffer = Suppressed.BufferConfig.unbounded();
        if (options.has("maxRecords")) buffer = Suppressed.BufferConfig.maxRecords(options.get("maxRecords").asLong());
        Suppressed suppressed = options.has("wait")
            ? Suppressed.untilTimeLimit(Duration.ofMillis(options.get("wait").asLong()), buffer)
            : Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded());
        return table.suppress(hasName ? suppressed.withName(options.get("name").asText()) : suppressed);
      }
      default:
    }
    KTable<Object, Object> other = (KTable<Object, Object>) variables.get(first);
    ValueJoiner<Object, Object, Object> joiner = (one, two) -> joined(one, two);
    if (step.size() > 2 && step.get(2).isTextual()) {
      java.util.function.Function<Object, Object> foreignKey = v -> key(step.get(2).asText(), null, v);
      TableJoined<Object, Object> joined = hasName ? TableJoined.as(options.get("name").asText()) : TableJoined.with(null, null);
      if (store == null) return operator.equals("join") ? table.join(other, foreignKey, joiner, joined) : table.leftJoin(other, foreignKey, joiner, joined);
      return operator.equals("join") ? table.join(other, foreignKey, joiner, joined, store) : table.leftJoin(other, foreignKey, joiner, joined, store);
    }
    switch (operator) {
      case "join": if (store == null) return hasName ? table.join(other, joiner, named(options)) : table.join(other, joiner); return table.join(other, joiner, store);
      case "leftJoin": return store == null ? table.leftJoin(other, joiner) : table.leftJoin(other, joiner, store);
      case "outerJoin": return store == null ? table.outerJoin(other, joiner) : table.outerJoin(other, joiner, store);
      default: throw new IllegalArgumentException("table: " + operator);
    }
  }

  Object grouping(Object subject, String operator, String first, JsonNode step, JsonNode options, boolean hasName) {
    if (operator.equals("windowedBy")) return windowed((KGroupedStream<Object, Object>) subject, options);
    Materialized counts = materialized(options, LONG);
    Materialized store = materialized(options, VALUE);
    Initializer<Object> initializer = () -> initial(first);
    Aggregator<Object, Object, Object> add = (k, v, aggregate) -> aggregated(first, v, aggregate);
    Aggregator<Object, Object, Object> subtract = (k, v, aggregate) -> subtracted(first, v, aggregate);
    Reducer<Object> reducer = (aggregate, v) -> aggregated(first, v, aggregate);
    Reducer<Object> remover = (aggregate, v) -> subtracted(first, v, aggregate);
    Named name = hasName ? named(options) : null;
    if (subject instanceof KGroupedStream) {
      KGroupedStream<Object, Object> grouped = (KGroupedStream<Object, Object>) subject;
      switch (operator) {
        case "count": if (counts == null) return hasName ? grouped.count(name) : grouped.count(); return hasName ? grouped.count(name, counts) : grouped.count(counts);
        case "reduce": return store == null ? grouped.reduce(reducer) : grouped.reduce(reducer, store);
        case "aggregate": return store == null ? grouped.aggregate(initializer, add) : grouped.aggregate(initializer, add, store);
        default:
      }
    } else if (subject instanceof KGroupedTable) {
      KGroupedTable<Object, Object> grouped = (KGroupedTable<Object, Object>) subject;
      switch (operator) {
        case "count": if (counts == null) return hasName ? grouped.count(name) : grouped.count(); return grouped.count(counts);
        case "reduce": return store == null ? grouped.reduce(reducer, remover) : grouped.reduce(reducer, remover, store);
        case "aggregate": return store == null ? grouped.aggregate(initializer, add, subtract) : grouped.aggregate(initializer, add, subtract, store);
        default:
      }
    } else if (subject instanceof TimeWindowedKStream) {
      TimeWindowedKStream<Object, Object> windowed = (TimeWindowedKStream<Object, Object>) subject;
      switch (operator) {
        case "count": if (counts == null) return hasName ? windowed.count(name) : windowed.count(); return windowed.count(counts);
        case "reduce": return store == null ? windowed.reduce(reducer) : windowed.reduce(reducer, store);
        case "aggregate": return store == null ? windowed.aggregate(initializer, add) : windowed.aggregate(initializer, add, store);
        default:
      }
    } else if (subject instanceof SessionWindowedKStream) {
      SessionWindowedKStream<Object, Object> windowed = (SessionWindowedKStream<Object, Object>) subject;
      Merger<Object, Object> merger = (k, one, two) -> merged(first, one, two);
      switch (operator) {
        case "count": return counts == null ? windowed.count() : windowed.count(counts);
        case "reduce": return store == null ? windowed.reduce(reducer) : windowed.reduce(reducer, store);
        case "aggregate": return store == null ? windowed.aggregate(initializer, add, merger) : windowed.aggregate(initializer, add, merger, store);
        default:
      }
    }
    throw new IllegalArgumentException("groups: " + operator);
  }

  static Object windowed(KGroupedStream<Object, Object> grouped, JsonNode options) {
    Duration grace = Duration.ofMillis(options.path("grace").asLong(0));
    EmitStrategy strategy = options.path("final").asBoolean() ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
    if (options.has("start")) return grouped.windowedBy(UnlimitedWindows.of().startOn(Instant.ofEpochMilli(options.get("start").asLong())));
    if (options.has("gap")) return grouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(Duration.ofMillis(options.get("gap").asLong()), grace)).emitStrategy(strategy);
    if (options.has("difference")) return grouped.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(options.get("difference").asLong()), grace)).emitStrategy(strategy);
    TimeWindows windows = TimeWindows.ofSizeAndGrace(Duration.ofMillis(options.get("size").asLong()), grace);
    return grouped.windowedBy(options.has("advance") ? windows.advanceBy(Duration.ofMillis(options.get("advance").asLong())) : windows).emitStrategy(strategy);
  }

  // The functions below are the same as in test/run-program.ts.

  static String text(Object value) {
    if (value == null) return "null";
    return value instanceof JsonNode && ((JsonNode) value).isTextual() ? ((JsonNode) value).asText() : value.toString();
  }

  static String keyText(Object key) {
    if (!(key instanceof Windowed)) return text(key);
    Windowed<?> windowed = (Windowed<?>) key;
    long end = windowed.window().end();
    return text(windowed.key()) + "@" + windowed.window().start() + "/" + (end > 1L << 52 ? "end" : end);
  }

  static JsonNode json(String text) { return JSON.textNode(text); }

  static boolean isNumber(Object value) { return value instanceof Long || value instanceof JsonNode && ((JsonNode) value).isNumber(); }

  static long number(Object value) { return value instanceof Long ? (Long) value : isNumber(value) ? ((JsonNode) value).asLong() : text(value).length(); }

  static boolean test(String name, Object key, Object value) {
    switch (name) {
      case "even": return number(value) % 2 == 0;
      case "large": return number(value) > 3;
      case "is a": return "a".equals(keyText(key));
      case "has key": return key != null;
      case "none": return false;
      default: throw new IllegalArgumentException(name);
    }
  }

  static Object key(String name, Object key, Object value) {
    switch (name) {
      case "value": return text(value);
      case "value if even": return number(value) % 2 == 0 ? text(value) : null;
      case "initial": return key == null ? null : keyText(key).substring(0, 1);
      case "parity": return number(value) % 2 == 0 ? "even" : "odd";
      case "null if odd": return number(value) % 2 == 0 ? keyText(key) : null;
      case "key": return key == null ? null : keyText(key);
      default: throw new IllegalArgumentException(name);
    }
  }

  static Object value(String name, Object key, Object value) {
    switch (name) {
      case "double": return isNumber(value) ? JSON.numberNode(2 * number(value)) : json(text(value) + text(value));
      case "with key": return json(keyText(key) + ":" + text(value));
      case "length": return JSON.numberNode((long) text(value).length());
      case "null if odd": return number(value) % 2 == 0 ? value : null;
      default: throw new IllegalArgumentException(name);
    }
  }

  static KeyValue<Object, Object> pair(String name, Object key, Object value) {
    switch (name) {
      case "swap": return KeyValue.pair(text(value), json(keyText(key)));
      case "parity": return KeyValue.pair(key("parity", key, value), value);
      case "initial": return KeyValue.pair(key("initial", key, value), value);
      case "null if odd": return KeyValue.pair(key("null if odd", key, value), value);
      default: throw new IllegalArgumentException(name);
    }
  }

  static List<KeyValue<Object, Object>> pairs(String name, Object key, Object value) {
    List<KeyValue<Object, Object>> pairs = new ArrayList<>();
    for (String letter : text(value).split("")) pairs.add(KeyValue.pair(letter, json(keyText(key))));
    return pairs;
  }

  static List<Object> values(Object value) {
    List<Object> letters = new ArrayList<>();
    for (String letter : text(value).split("")) letters.add(json(letter));
    return letters;
  }

  static Object initial(String name) { return name.equals("sum") ? JSON.numberNode(0L) : json(""); }

  static Object aggregated(String name, Object value, Object aggregate) {
    switch (name) {
      case "sum": return JSON.numberNode(number(aggregate) + number(value));
      case "join": return json(text(aggregate) + "+" + text(value));
      case "latest": return value;
      case "null if odd": return number(value) % 2 == 0 ? json(text(aggregate) + "+" + text(value)) : null;
      default: throw new IllegalArgumentException(name);
    }
  }

  static Object subtracted(String name, Object value, Object aggregate) {
    return name.equals("sum") ? JSON.numberNode(number(aggregate) - number(value)) : json(text(aggregate) + "-" + text(value));
  }

  static Object merged(String name, Object one, Object two) {
    return name.equals("sum") ? JSON.numberNode(number(one) + number(two)) : json(text(one) + "&" + text(two));
  }

  static Object joined(Object one, Object two) { return json(text(one) + "|" + text(two)); }

  static Processor<Object, Object, Object, Object> processor(String name, String[] stores) {
    return new ContextualProcessor<Object, Object, Object, Object>() {
      KeyValueStore<Object, Object> store;
      @Override public void init(ProcessorContext<Object, Object> context) {
        super.init(context);
        if (stores.length > 0) store = context.getStateStore(stores[0]);
        if (name.equals("stream time")) context.schedule(Duration.ofMillis(10), PunctuationType.STREAM_TIME, time -> tick(time));
        if (name.equals("wall-clock time")) context.schedule(Duration.ofMillis(10), PunctuationType.WALL_CLOCK_TIME, time -> tick(time));
      }
      void tick(long time) { context().forward(new Record<>("tick", JSON.numberNode(time), time)); }
      @Override public void process(Record<Object, Object> record) {
        if (store == null) { context().forward(record); return; }
        Object previous = store.get(record.key());
        store.put(record.key(), record.value());
        context().forward(record.withValue(joined(previous, record.value())));
      }
    };
  }
}
