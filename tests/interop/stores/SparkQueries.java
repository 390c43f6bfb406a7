import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.spark.sql.SparkSession;

/** Runs each line of its input as SQL, and prints the rows as one JSON array. The arguments are settings, as NAME=VALUE. */
public final class SparkQueries {
    private SparkQueries() {}

    public static void main(String[] settings) throws Exception {
        SparkSession.Builder builder = SparkSession.builder().master("local[1]");
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            builder.config(parts[0], parts[1]);
        }
        try (SparkSession spark = builder.getOrCreate();
                var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String query = input.readLine(); query != null; query = input.readLine()) {
                System.out.println(spark.sql(query).toJSON().collectAsList());
            }
        }
    }
}
