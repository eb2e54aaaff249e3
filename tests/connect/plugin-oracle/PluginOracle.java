import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.math.BigDecimal;
import java.util.*;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** Runs the cases in one file through the Java plugins, and writes the results to another. wire.ts describes the form of the data. */
@SuppressWarnings({"unchecked", "rawtypes"})
public class PluginOracle {
    private static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] files) throws Exception {
        List<Object> results = new ArrayList<>();
        for (JsonNode one : JSON.readTree(new File(files[0]))) {
            Object plugin = Class.forName(one.get("plugin").asText()).getDeclaredConstructor().newInstance();
            // A case that Java cannot even build is a fault of the test, and ends the run.
            Object input = one.has("record") ? record(one.get("record")) : one.has("data") ? data(one.get("data")) : one.get("bytes").binaryValue();
            String stage = "refused";
            try {
                Map<String, String> config = JSON.convertValue(one.get("config"), Map.class);
                if (plugin instanceof Converter converter) converter.configure(config, true);
                else ((org.apache.kafka.common.Configurable) plugin).configure(config);
                stage = "failed";
                results.add(run(plugin, input));
            } catch (RuntimeException error) {
                results.add(object(stage, error.toString()));
            }
        }
        JSON.writeValue(new File(files[1]), results);
    }

    private static Object run(Object plugin, Object input) {
        if (plugin instanceof Predicate predicate) return object("matches", predicate.test((ConnectRecord) input));
        if (plugin instanceof Transformation transformation) return object("record", recordJson(transformation.apply((ConnectRecord) input)));
        HeaderConverter converter = (HeaderConverter) plugin;
        if (input instanceof SchemaAndValue data) return object("bytes", converter.fromConnectHeader("t", "h", data.schema(), data.value()));
        SchemaAndValue data = converter.toConnectHeader("t", "h", (byte[]) input);
        return object("data", data == null ? dataJson(null, null) : dataJson(data.schema(), data.value()));
    }

    private static ConnectRecord record(JsonNode json) {
        SchemaAndValue key = data(json.get("key"));
        SchemaAndValue value = data(json.get("value"));
        ConnectHeaders headers = new ConnectHeaders();
        for (JsonNode header : json.get("headers")) headers.add(header.get(0).asText(), data(header.get(1)));
        Long time = json.get("timestamp").isNull() ? null : json.get("timestamp").asLong();
        Integer partition = (Integer) json.get("partition").numberValue();
        String topic = json.get("topic").asText();
        if (json.get("offset").isNull())
            return new SourceRecord(null, null, topic, partition, key.schema(), key.value(), value.schema(), value.value(), time, headers);
        return new SinkRecord(topic, partition, key.schema(), key.value(), value.schema(), value.value(), json.get("offset").asLong(), time,
            TimestampType.CREATE_TIME, headers);
    }

    private static SchemaAndValue data(JsonNode json) {
        Schema schema = schema(json.get("schema"));
        return new SchemaAndValue(schema, value(schema, json.get("value")));
    }

    private static Schema schema(JsonNode json) {
        if (json.isNull()) return null;
        SchemaBuilder builder = switch (json.get("type").asText()) {
            case "array" -> SchemaBuilder.array(schema(json.get("valueSchema")));
            case "map" -> SchemaBuilder.map(schema(json.get("keySchema")), schema(json.get("valueSchema")));
            default -> SchemaBuilder.type(Schema.Type.valueOf(json.get("type").asText().toUpperCase()));
        };
        for (JsonNode field : json.get("fields")) builder.field(field.get("name").asText(), schema(field.get("schema")));
        if (json.get("isOptional").asBoolean()) builder.optional();
        builder.name(json.get("name").textValue()).version((Integer) json.get("version").numberValue()).doc(json.get("doc").textValue());
        if (json.hasNonNull("parameters")) builder.parameters(JSON.convertValue(json.get("parameters"), Map.class));
        if (json.hasNonNull("defaultValue")) builder.defaultValue(value(builder, json.get("defaultValue")));
        return builder.build();
    }

    private static Object value(Schema schema, JsonNode json) {
        if (!json.isArray()) return json.isBoolean() ? (Object) json.asBoolean() : json.textValue();
        JsonNode content = json.get(1);
        String text = content.asText();
        Schema.Type type = schema == null ? null : schema.type();
        switch (json.get(0).asText()) {
            case "integer":
                if (type == Schema.Type.INT8) return Byte.valueOf(text);
                if (type == Schema.Type.INT16) return Short.valueOf(text);
                return type == Schema.Type.INT32 ? (Object) Integer.valueOf(text) : (Object) Long.valueOf(text);
            case "float":
                return type == Schema.Type.FLOAT32 ? (Object) Float.valueOf(text) : (Object) Double.valueOf(text);
            case "decimal":
                return new BigDecimal(text).setScale(Integer.parseInt(schema.parameters().get("scale")));
            case "date":
                return new Date(Long.parseLong(text));
            case "bytes":
                return Base64.getDecoder().decode(text);
            case "array":
                List<Object> list = new ArrayList<>();
                for (JsonNode element : content) list.add(value(schema == null ? null : schema.valueSchema(), element));
                return list;
            case "map":
                Map<Object, Object> map = new LinkedHashMap<>();
                for (JsonNode entry : content)
                    map.put(value(schema == null ? null : schema.keySchema(), entry.get(0)), value(schema == null ? null : schema.valueSchema(), entry.get(1)));
                return map;
            default:
                Struct struct = new Struct(schema);
                for (Field field : schema.fields()) struct.put(field, value(field.schema(), content.get(field.index()).get(1)));
                return struct;
        }
    }

    private static Object recordJson(ConnectRecord<?> record) {
        if (record == null) return null;
        List<Object> headers = new ArrayList<>();
        for (Header header : record.headers()) headers.add(List.of(header.key(), dataJson(header.schema(), header.value())));
        return object("topic", record.topic(), "partition", record.kafkaPartition(), "timestamp", record.timestamp(), "headers", headers,
            "offset", record instanceof SinkRecord sink ? sink.kafkaOffset() : null,
            "key", dataJson(record.keySchema(), record.key()), "value", dataJson(record.valueSchema(), record.value()));
    }

    private static Object dataJson(Schema schema, Object value) {
        return object("schema", schemaJson(schema), "value", valueJson(value));
    }

    private static Object schemaJson(Schema schema) {
        if (schema == null) return null;
        Schema.Type type = schema.type();
        List<Field> fields = type == Schema.Type.STRUCT ? schema.fields() : List.of();
        return object("type", type.getName(), "isOptional", schema.isOptional(), "name", schema.name(), "version", schema.version(),
            "doc", schema.doc(), "parameters", schema.parameters(), "defaultValue", valueJson(schema.defaultValue()),
            "fields", fields.stream().map(field -> object("name", field.name(), "schema", schemaJson(field.schema()))).toList(),
            "keySchema", type == Schema.Type.MAP ? schemaJson(schema.keySchema()) : null,
            "valueSchema", type == Schema.Type.MAP || type == Schema.Type.ARRAY ? schemaJson(schema.valueSchema()) : null);
    }

    private static Object valueJson(Object value) {
        if (value instanceof BigDecimal decimal) return List.of("decimal", decimal.toPlainString());
        if (value instanceof Float || value instanceof Double) return List.of("float", String.valueOf(((Number) value).doubleValue()));
        if (value instanceof Number) return List.of("integer", value.toString());
        if (value instanceof Date date) return List.of("date", String.valueOf(date.getTime()));
        if (value instanceof byte[]) return List.of("bytes", value);
        if (value instanceof List<?> list) return List.of("array", list.stream().map(PluginOracle::valueJson).toList());
        if (value instanceof Map<?, ?> map) return List.of("map", map.entrySet().stream().map(entry -> pair(entry.getKey(), entry.getValue())).toList());
        if (value instanceof Struct struct)
            return List.of("struct", struct.schema().fields().stream().map(field -> pair(field.name(), struct.getWithoutDefault(field.name()))).toList());
        return value;
    }

    private static Object pair(Object key, Object value) {
        return Arrays.asList(valueJson(key), valueJson(value));
    }

    private static Map<Object, Object> object(Object... members) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (int at = 0; at < members.length; at += 2) map.put(members[at], members[at + 1]);
        return map;
    }
}
