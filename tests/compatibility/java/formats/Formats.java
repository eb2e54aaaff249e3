import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.Conversion;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.TimePeriod;
import org.apache.avro.util.Utf8;

/**
 * Each line of the input has a value, our bytes for it, the writer's schema and a reader's schema. Each line of the output has `theirs`,
 * the bytes that Java writes for the value; `read` and `wanted`, if Java reads something else from our bytes; and `resolved`, our bytes
 * read and written again with the reader's schema, or `refused`.
 */
public class Formats {
  static final ObjectMapper JSON = new ObjectMapper();
  static final Map<String, FileDescriptor> FILES = new HashMap<>();

  /** The argument is the descriptor set of all Protobuf files. Without it the input is Avro. */
  public static void main(String[] arguments) throws Exception {
    if (arguments.length > 0) {
      for (FileDescriptorProto file : FileDescriptorSet.parseFrom(Files.readAllBytes(Path.of(arguments[0]))).getFileList()) {
        FileDescriptor[] imports = file.getDependencyList().stream().map(FILES::get).toArray(FileDescriptor[]::new);
        FILES.put(file.getName(), FileDescriptor.buildFrom(file, imports));
      }
    }
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      ObjectNode result = JSON.createObjectNode();
      if (arguments.length > 0) protobuf(JSON.readTree(line), result);
      else avro(JSON.readTree(line), result);
      System.out.println(result);
    }
  }

  static void protobuf(JsonNode task, ObjectNode result) throws Exception {
    Descriptor writer = FILES.get(task.get("writer").asText()).findMessageTypeByName("Root");
    Descriptor reader = FILES.get(task.get("reader").asText()).findMessageTypeByName("Root");
    DynamicMessage.Builder builder = DynamicMessage.newBuilder(writer);
    TextFormat.merge(task.get("value").asText(), builder);
    DynamicMessage wanted = builder.build();
    byte[] ours = task.get("ours").binaryValue();
    compare(DynamicMessage.parseFrom(writer, ours), wanted, result);
    result.put("theirs", wanted.toByteArray());
    result.put("resolved", DynamicMessage.parseFrom(reader, ours).toByteArray());
  }

  static void avro(JsonNode task, ObjectNode result) throws Exception {
    Schema writer = new Schema.Parser().parse(task.get("writer").asText());
    Schema reader = new Schema.Parser().parse(task.get("reader").asText());
    Object wanted = datum(writer, task.get("value"));
    byte[] ours = task.get("ours").binaryValue();
    compare(read(writer, writer, ours), wanted, result);
    result.put("theirs", written(writer, wanted));
    try {
      result.put("resolved", written(reader, read(writer, reader, ours)));
    } catch (org.apache.avro.AvroRuntimeException error) {
      result.put("refused", error.toString());
    }
  }

  static void compare(Object read, Object wanted, ObjectNode result) {
    if (!read.equals(wanted)) result.put("read", read.toString()).put("wanted", wanted.toString());
  }

  static Object read(Schema writer, Schema reader, byte[] bytes) throws Exception {
    BinaryDecoder decoder = DecoderFactory.get().binaryDecoder(bytes, null);
    Object datum = new GenericDatumReader<>(writer, reader).read(null, decoder);
    if (!decoder.isEnd()) throw new IllegalStateException("bytes follow the value");
    return datum;
  }

  static byte[] written(Schema schema, Object datum) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Encoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
    new GenericDatumWriter<>(schema).write(datum, encoder);
    return bytes.toByteArray();
  }

  /** Numbers and logical types are text, bytes are base64, and a union is `[index, value]`. */
  static Object datum(Schema schema, JsonNode value) throws Exception {
    if (schema.getLogicalType() != null) return logical(schema, value);
    switch (schema.getType()) {
      case NULL: return null;
      case BOOLEAN: return value.asBoolean();
      case INT: return Integer.valueOf(value.asText());
      case LONG: return Long.valueOf(value.asText());
      case FLOAT: return Float.valueOf(value.asText());
      case DOUBLE: return Double.valueOf(value.asText());
      case STRING: return new Utf8(value.asText());
      case BYTES: return ByteBuffer.wrap(value.binaryValue());
      case FIXED: return new GenericData.Fixed(schema, value.binaryValue());
      case ENUM: return new GenericData.EnumSymbol(schema, value.asText());
      case UNION: return datum(schema.getTypes().get(value.get(0).asInt()), value.get(1));
      case ARRAY:
        List<Object> items = new ArrayList<>();
        for (JsonNode item : value) items.add(datum(schema.getElementType(), item));
        return items;
      case MAP:
        Map<Utf8, Object> entries = new HashMap<>();
        for (var entry : value.properties()) entries.put(new Utf8(entry.getKey()), datum(schema.getValueType(), entry.getValue()));
        return entries;
      default:
        GenericData.Record record = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) record.put(field.name(), datum(field.schema(), value.get(field.name())));
        return record;
    }
  }

  static Object logical(Schema schema, JsonNode value) {
    String text = value.asText();
    switch (schema.getLogicalType().getName()) {
      case "decimal": return raw(schema, new BigDecimal(text), new Conversions.DecimalConversion());
      case "big-decimal": return raw(schema, new BigDecimal(text), new Conversions.BigDecimalConversion());
      case "uuid": return raw(schema, UUID.fromString(text), new Conversions.UUIDConversion());
      case "date": return raw(schema, LocalDate.parse(text), new TimeConversions.DateConversion());
      case "time-millis": return raw(schema, LocalTime.parse(text), new TimeConversions.TimeMillisConversion());
      case "time-micros": return raw(schema, LocalTime.parse(text), new TimeConversions.TimeMicrosConversion());
      case "timestamp-millis": return raw(schema, Instant.parse(text), new TimeConversions.TimestampMillisConversion());
      case "timestamp-micros": return raw(schema, Instant.parse(text), new TimeConversions.TimestampMicrosConversion());
      case "local-timestamp-millis": return raw(schema, LocalDateTime.parse(text), new TimeConversions.LocalTimestampMillisConversion());
      case "local-timestamp-micros": return raw(schema, LocalDateTime.parse(text), new TimeConversions.LocalTimestampMicrosConversion());
      // Avro 1.12.1 writes nanoseconds before 1970 wrongly, 999 ms too late, so the JDK counts them.
      case "timestamp-nanos": return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(text));
      case "local-timestamp-nanos": return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(text + "Z"));
      default:
        TimePeriod period = TimePeriod.of(value.get("months").asLong(), value.get("days").asLong(), value.get("milliseconds").asLong());
        return raw(schema, period, new Conversions.DurationConversion());
    }
  }

  static <T> Object raw(Schema schema, T value, Conversion<T> conversion) {
    Object raw = Conversions.convertToRawType(value, schema, schema.getLogicalType(), conversion);
    return raw instanceof String ? new Utf8((String) raw) : raw;
  }
}
