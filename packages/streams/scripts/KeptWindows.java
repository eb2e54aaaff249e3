import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.ProcessorNode;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.state.*;

/**
 * Gives Apache's operators stores that keep windows as those of this package do. These are the deliberate differences of
 * docs/internals/streams.md: with them, all topics must be equal.
 *
 * <p>Closed windows stay for final results, and for joins after a cache or `suppress`. A session stays one millisecond longer. The search of an
 * aggregation for sessions and sliding windows ends at the retention, also where Java's cache has older ones.
 */
@SuppressWarnings("unchecked")
public final class KeptWindows extends BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers {
  static final Duration FOREVER = Duration.ofDays(1_000);
  /** Streams makes the instances itself, so the state of the running program is static. */
  static final Map<String, Long> RETENTIONS_MS = new HashMap<>();
  static boolean hasCache;

  static boolean keepsClosed(String store, EmitStrategy strategy) {
    return hasCache || store.startsWith("held") || strategy.type() == EmitStrategy.StrategyType.ON_WINDOW_CLOSE;
  }

  @Override public WindowBytesStoreSupplier windowStore(DslWindowParams given) {
    RETENTIONS_MS.put(given.name(), given.retentionPeriod().toMillis());
    if (given.retainDuplicates() || !keepsClosed(given.name(), given.emitStrategy()) || given.retentionPeriod().compareTo(FOREVER) > 0) return super.windowStore(given);
    return super.windowStore(new DslWindowParams(given.name(), FOREVER, given.windowSize(), false, given.emitStrategy(), given.isSlidingWindow(), given.dslStoreFormat()));
  }

  @Override public SessionBytesStoreSupplier sessionStore(DslSessionParams given) {
    Duration retention = given.retentionPeriod().plusMillis(1);
    RETENTIONS_MS.put(given.name(), retention.toMillis());
    Duration kept = keepsClosed(given.name(), given.emitStrategy()) ? FOREVER : retention;
    return super.sessionStore(new DslSessionParams(given.name(), kept, given.emitStrategy(), given.storeFormat()));
  }

  /** Puts a proxy between each aggregation and its store, above the cache. */
  static void limitSearches(TopologyTestDriver driver) throws Exception {
    ProcessorTopology topology = (ProcessorTopology) field(driver, "processorTopology").get(driver);
    // The aggregations of a cogroup share their store, and so its time.
    Map<String, long[]> latestMs = new HashMap<>();
    for (ProcessorNode<?, ?, ?, ?> node : topology.processors()) {
      Object processor = field(node, "processor").get(node);
      String type = processor == null ? "" : processor.getClass().getSimpleName();
      boolean isSession = type.equals("KStreamSessionWindowAggregateProcessor");
      if (!isSession && !type.equals("KStreamSlidingWindowAggregateProcessor")) continue;
      Field field = field(processor, isSession ? "store" : "windowStore");
      StateStore store = (StateStore) field.get(processor);
      long[] latest = latestMs.computeIfAbsent(store.name(), name -> new long[] {-1});
      long retentionMs = RETENTIONS_MS.get(store.name());
      field.set(processor, Proxy.newProxyInstance(field.getType().getClassLoader(), new Class<?>[] {field.getType()}, (proxy, method, arguments) -> {
        String name = method.getName();
        if (name.equals("put")) latest[0] = Math.max(latest[0], isSession ? ((Windowed<?>) arguments[0]).window().end() : (Long) arguments[2]);
        boolean isSearch = name.equals("findSessions") && arguments.length == 3 || name.matches("fetch|backwardFetch") && arguments.length == 4;
        int from = isSession ? 1 : 2;
        if (isSearch) arguments[from] = Math.max((Long) arguments[from], latest[0] - retentionMs + 1);
        try {
          Object result = method.invoke(store, arguments);
          return name.equals("findSessions") && arguments.length == 2 ? asOnDisk((KeyValueIterator<Windowed<?>, ?>) result) : result;
        } catch (InvocationTargetException error) { throw error.getCause(); }
      }));
    }
  }

  /** Closed sessions with the same end come by their start from Java's store on disk, and by their key from the one in memory. */
  static <V> KeyValueIterator<Windowed<?>, V> asOnDisk(KeyValueIterator<Windowed<?>, V> found) {
    List<KeyValue<Windowed<?>, V>> sessions = new ArrayList<>();
    try (found) { found.forEachRemaining(sessions::add); }
    sessions.sort(Comparator.<KeyValue<Windowed<?>, V>>comparingLong(one -> one.key.window().end()).thenComparingLong(one -> one.key.window().start()));
    return new KeyValueIterator<>() {
      @Override public boolean hasNext() { return !sessions.isEmpty(); }
      @Override public KeyValue<Windowed<?>, V> next() { return sessions.remove(0); }
      @Override public Windowed<?> peekNextKey() { return sessions.get(0).key; }
      @Override public void close() { }
    };
  }

  static Field field(Object owner, String name) throws NoSuchFieldException {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!field.getName().equals(name)) continue;
        field.setAccessible(true);
        return field;
      }
    }
    throw new NoSuchFieldException(owner.getClass().getName() + "." + name);
  }
}
