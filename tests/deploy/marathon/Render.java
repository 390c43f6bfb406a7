import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.mustachejava.DefaultMustacheFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.Writer;
import java.util.List;

/** Reads a JSON list of a template and contexts. Writes the list of what mustache.java makes of each, without HTML's escapes. */
public final class Render extends DefaultMustacheFactory {
    @Override
    public void encode(String value, Writer writer) {
        new PrintWriter(writer).write(value);
    }

    public static void main(String[] arguments) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<?> given = json.readValue(System.in, List.class);
        var template = new Render().compile(new StringReader((String) given.get(0)), "template");
        json.writeValue(System.out, given.stream().skip(1).map(one -> template.execute(new StringWriter(), one).toString()).toList());
    }
}
