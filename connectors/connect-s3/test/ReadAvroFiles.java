import java.io.File;
import org.apache.avro.Conversions;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;

/** Prints each record of the given Avro files as a line of JSON. */
public class ReadAvroFiles {
  public static void main(String[] paths) throws Exception {
    GenericData.get().addLogicalTypeConversion(new Conversions.DecimalConversion());
    for (String path : paths) {
      try (var reader = new DataFileReader<Object>(new File(path), new GenericDatumReader<>())) {
        for (Object record : reader) System.out.write((record + "\n").getBytes("UTF-8"));
      }
    }
    System.out.flush();
  }
}
