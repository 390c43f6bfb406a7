// Gives the answers of Apache Avro's Java library. Each line of the input gets a line, with tabs between the parts.
//
//   AvroAnswers judge     reader, writer  ->  both as printed, the verdict, a random record as JSON, and in base64
//   AvroAnswers decode    writer, base64  ->  the record as JSON
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.avro.*;
import org.apache.avro.generic.*;
import org.apache.avro.io.*;

public class AvroAnswers {
  static final Random RANDOM = new Random(1);
  static final ObjectMapper JSON = new ObjectMapper().enable(JsonGenerator.Feature.WRITE_BIGDECIMAL_AS_PLAIN);

  static Schema parse(String text) {
    try {
      return new Schema.Parser().parse(text);
    } catch (RuntimeException refusal) {
      return null;
    }
  }

  static String verdict(Schema reader, Schema writer) {
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType().name().toLowerCase(Locale.ROOT);
    } catch (AvroRuntimeException aliasesMatchSeveralFields) {
      return "ambiguous";
    }
  }

  static byte[] bytes(Schema schema, int size) {
    byte[] bytes = new byte[size];
    RANDOM.nextBytes(bytes);
    if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal)) return bytes;
    byte[] number = new BigInteger(1, bytes).mod(BigInteger.TEN.pow(decimal.getPrecision()))
        .multiply(BigInteger.valueOf(RANDOM.nextBoolean() ? 1 : -1)).toByteArray();
    if (schema.getType() == Schema.Type.BYTES) return number;
    Arrays.fill(bytes, (byte) (number[0] >> 7));
    System.arraycopy(number, 0, bytes, size - number.length, number.length);
    return bytes;
  }

  // Throws IllegalArgumentException if it finds none: a record can contain itself, and an enum or a union can be empty.
  static Object random(Schema schema, int depth) {
    if (depth > 12) throw new IllegalArgumentException();
    int count = depth > 4 ? 0 : RANDOM.nextInt(4);
    switch (schema.getType()) {
      case RECORD:
        GenericRecord record = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) record.put(field.pos(), random(field.schema(), depth + 1));
        return record;
      case ARRAY:
        List<Object> items = new ArrayList<>();
        while (items.size() < count) items.add(random(schema.getElementType(), depth + 1));
        return items;
      case MAP:
        Map<String, Object> map = new HashMap<>();
        while (map.size() < count) map.put("é" + RANDOM.nextInt(99), random(schema.getValueType(), depth + 1));
        return map;
      case UNION: return random(schema.getTypes().get(RANDOM.nextInt(schema.getTypes().size())), depth);
      case ENUM: return new GenericData.EnumSymbol(schema, schema.getEnumSymbols().get(RANDOM.nextInt(schema.getEnumSymbols().size())));
      case FIXED: return new GenericData.Fixed(schema, bytes(schema, schema.getFixedSize()));
      case BYTES: return ByteBuffer.wrap(bytes(schema, RANDOM.nextInt(20)));
      case STRING: return List.of("", "plain", "\"\\\t\u0001/", "ä€😀").get(RANDOM.nextInt(4));
      case INT: return RANDOM.nextInt() >> RANDOM.nextInt(32);
      case LONG: return RANDOM.nextLong() >> RANDOM.nextInt(64);
      case FLOAT: return Float.intBitsToFloat(RANDOM.nextInt());
      case DOUBLE: return Double.longBitsToDouble(RANDOM.nextLong());
      case BOOLEAN: return RANDOM.nextBoolean();
      default: return null;
    }
  }

  // The manual's rule: records with the same field names look alike as JSON, and so do a record and a map.
  static boolean lookAlike(Schema a, Schema b) {
    var kinds = EnumSet.of(a.getType(), b.getType());
    if (kinds.equals(EnumSet.of(Schema.Type.RECORD, Schema.Type.MAP))) return true;
    return a != b && kinds.equals(EnumSet.of(Schema.Type.RECORD)) && a.getFields().size() == b.getFields().size()
        && a.getFields().stream().allMatch(field -> b.getField(field.name()) != null);
  }

  static Object plain(Schema schema, Object value) {
    if (schema.isUnion()) {
      Schema branch = schema.getTypes().get(GenericData.get().resolveUnion(schema, value));
      boolean isNamed = schema.getTypes().stream().anyMatch(other -> lookAlike(branch, other));
      return isNamed ? Map.of(branch.getFullName(), plain(branch, value)) : plain(branch, value);
    }
    Map<String, Object> members = new LinkedHashMap<>();
    if (value instanceof GenericRecord record) {
      for (Schema.Field field : schema.getFields()) members.put(field.name(), plain(field.schema(), record.get(field.pos())));
      return members;
    }
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, item) -> members.put(key.toString(), plain(schema.getValueType(), item)));
      return members;
    }
    if (value instanceof List<?> items) return items.stream().map(item -> plain(schema.getElementType(), item)).toList();
    if (value instanceof GenericEnumSymbol || value instanceof CharSequence) return value.toString();
    byte[] bytes = value instanceof GenericFixed fixed ? fixed.bytes() : value instanceof ByteBuffer buffer ? buffer.array() : null;
    if (bytes == null) return value;
    if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) return new BigDecimal(new BigInteger(bytes), decimal.getScale());
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static String decode(Schema schema, String base64) throws IOException {
    Decoder in = DecoderFactory.get().binaryDecoder(Base64.getDecoder().decode(base64), null);
    GenericData data = new GenericData();
    data.setFastReaderEnabled(false);
    return JSON.writeValueAsString(plain(schema, new GenericDatumReader<>(schema, schema, data).read(null, in)));
  }

  // Half of the records have blocks with sizes.
  static String sample(Schema schema) throws IOException {
    Object value;
    try {
      value = random(schema, 0);
    } catch (IllegalArgumentException none) {
      return "-\t-";
    }
    var bytes = new ByteArrayOutputStream();
    Encoder out = RANDOM.nextBoolean() ? EncoderFactory.get().binaryEncoder(bytes, null)
                                       : new EncoderFactory().configureBlockSize(64).blockingBinaryEncoder(bytes, null);
    new GenericDatumWriter<>(schema).write(value, out);
    out.flush();
    return JSON.writeValueAsString(plain(schema, value)) + "\t" + Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  static String judge(Schema reader, Schema writer) throws IOException {
    String verdict = reader == null || writer == null ? "-" : verdict(reader, writer);
    return String.join("\t", Objects.toString(reader, "refused"), Objects.toString(writer, "refused"), verdict,
                       writer == null ? "-\t-" : sample(writer));
  }

  static String decodeOrSay(Schema schema, String base64) {
    try {
      return decode(schema, base64);
    } catch (IOException | RuntimeException | StackOverflowError fault) {
      return "! " + fault.getClass().getName();
    }
  }

  public static void main(String[] arguments) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (var out = new PrintWriter(new BufferedWriter(new OutputStreamWriter(System.out, StandardCharsets.UTF_8)))) {
      for (String line; (line = in.readLine()) != null; ) {
        String[] parts = line.split("\t", -1);
        out.println(arguments[0].equals("judge") ? judge(parse(parts[0]), parse(parts[1])) : decodeOrSay(parse(parts[0]), parts[1]));
      }
    }
  }
}
