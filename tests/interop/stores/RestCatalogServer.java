import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTCatalogServlet;
import org.eclipse.jetty.ee10.servlet.FilterHolder;
import org.eclipse.jetty.ee10.servlet.ServletContextHandler;
import org.eclipse.jetty.ee10.servlet.ServletHolder;
import org.eclipse.jetty.server.Server;

/**
 * Apache Iceberg's own REST catalog on loopback. It accepts only the token that it gives to the client `brokers`.
 * The arguments are the port, and the catalog's properties as NAME=VALUE.
 */
public final class RestCatalogServer {
    private RestCatalogServer() {}

    public static void main(String[] arguments) throws Exception {
        Map<String, String> properties = new HashMap<>();
        for (int i = 1; i < arguments.length; i++) {
            String[] parts = arguments[i].split("=", 2);
            properties.put(parts[0], parts[1]);
        }
        var catalog = new JdbcCatalog();
        catalog.initialize("outside", properties);
        Filter login = (request, response, next) -> {
            var http = (HttpServletRequest) request;
            if (http.getRequestURI().endsWith("/oauth/tokens")
                    || "Bearer client-credentials-token:sub=brokers".equals(http.getHeader("Authorization"))) {
                next.doFilter(request, response);
            } else {
                ((HttpServletResponse) response).sendError(401);
            }
        };
        var context = new ServletContextHandler();
        context.addFilter(new FilterHolder(login), "/*", EnumSet.of(DispatcherType.REQUEST));
        context.addServlet(new ServletHolder(new RESTCatalogServlet(new RESTCatalogAdapter(catalog))), "/*");
        var server = new Server(new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0])));
        server.setHandler(context);
        server.start();
        server.join();
    }
}
