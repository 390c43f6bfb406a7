import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.storage.Converter;

/** Lets Kafka Connect read the Avro values of tests/bench/tables. It knows one schema, so it does less than a registry's converter. */
public final class AvroValues implements Converter {
    private static final int ID_BYTES = 5;
    private GenericDatumReader<GenericRecord> reader;
    private BinaryDecoder decoder;
    private Schema schema;

    @Override
    public void configure(Map<String, ?> settings, boolean isKey) {
        try {
            var avro = new org.apache.avro.Schema.Parser().parse(new File(settings.get("schema.file").toString()));
            reader = new GenericDatumReader<>(avro);
            schema = convert(avro);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    private static Schema convert(org.apache.avro.Schema avro) {
        return switch (avro.getType()) {
            case INT -> Schema.INT32_SCHEMA;
            case LONG -> Schema.INT64_SCHEMA;
            case DOUBLE -> Schema.FLOAT64_SCHEMA;
            case STRING -> Schema.STRING_SCHEMA;
            default -> {
                SchemaBuilder struct = SchemaBuilder.struct();
                avro.getFields().forEach(field -> struct.field(field.name(), convert(field.schema())));
                yield struct.build();
            }
        };
    }

    private static Object convert(Schema type, Object value) {
        if (!(value instanceof GenericRecord record)) {
            return value instanceof CharSequence ? value.toString() : value;
        }
        var struct = new Struct(type);
        for (var field : type.fields()) {
            struct.put(field, convert(field.schema(), record.get(field.index())));
        }
        return struct;
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte[] value) {
        try {
            decoder = DecoderFactory.get().binaryDecoder(value, ID_BYTES, value.length - ID_BYTES, decoder);
            return new SchemaAndValue(schema, convert(schema, reader.read(null, decoder)));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    @Override
    public byte[] fromConnectData(String topic, Schema type, Object value) {
        throw new UnsupportedOperationException("this converter only reads");
    }
}
