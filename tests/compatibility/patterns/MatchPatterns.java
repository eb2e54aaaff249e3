import java.io.*;
import java.util.*;
import java.util.regex.*;

/** Reads a pattern and texts from each line, all in base64. Writes for each text whether it matches, and the groups of the first match in it. */
public class MatchPatterns {
  public static void main(String[] args) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in));
    var out = new PrintWriter(System.out);
    for (String line; (line = in.readLine()) != null; out.println()) {
      String[] words = line.split(" ", -1);
      try {
        Pattern pattern = Pattern.compile(decode(words[0]));
        var results = new ArrayList<String>();
        for (int at = 1; at < words.length; at++) results.add(result(pattern.matcher(decode(words[at]))));
        out.print(String.join(" ", results));
      } catch (RuntimeException error) {
        out.print("invalid");
      }
    }
    out.flush();
  }

  static String result(Matcher matcher) throws IOException {
    var result = new StringBuilder().append(matcher.matches());
    if (matcher.reset().find())
      for (int group = 0; group <= matcher.groupCount(); group++)
        result.append(',').append(Base64.getEncoder().encodeToString(Objects.toString(matcher.group(group), "").getBytes("UTF-8")));
    return result.toString();
  }

  static String decode(String word) throws IOException {
    return new String(Base64.getDecoder().decode(word), "UTF-8");
  }
}
