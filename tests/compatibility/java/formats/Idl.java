import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.avro.idl.IdlReader;

/** Prints the main schema of each IDL file on a line. */
public class Idl {
  public static void main(String[] files) throws Exception {
    for (String file : files) {
      String schema = new IdlReader().parse(Path.of(file)).getMainSchema().toString();
      System.out.write((schema + "\n").getBytes(StandardCharsets.UTF_8));
    }
    System.out.flush();
  }
}
