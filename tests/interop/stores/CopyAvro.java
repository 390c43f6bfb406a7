// Decodes every record of the Avro files below a folder, and writes what it has read to the same names below another one.
//
//   CopyAvro FROM TO
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;

public class CopyAvro {
  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try (var reader = new DataFileReader<GenericRecord>(from.toFile(), new GenericDatumReader<>());
         var writer = new DataFileWriter<GenericRecord>(new GenericDatumWriter<>())) {
      writer.create(reader.getSchema(), to.toFile());
      for (GenericRecord record : reader) writer.append(record);
    }
  }

  public static void main(String[] arguments) throws IOException {
    Path from = Path.of(arguments[0]), to = Path.of(arguments[1]);
    try (var paths = Files.walk(from)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) copy(file, to.resolve(from.relativize(file)));
    }
  }
}
