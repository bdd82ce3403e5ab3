// As front.py. This client asks for an upgrade to HTTP/2.
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

public class Front {
  public static void main(String[] words) throws Exception {
    HttpClient client = HttpClient.newHttpClient();
    HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.createContext("/", exchange -> {
      var call = HttpRequest.newBuilder(URI.create("http://" + words[0] + ":8080" + exchange.getRequestURI()));
      String context = exchange.getRequestHeaders().getFirst("traceparent");
      if (context != null && words[1].equals("passes")) call.header("traceparent", context);
      int status = client.sendAsync(call.build(), HttpResponse.BodyHandlers.discarding()).join().statusCode();
      exchange.sendResponseHeaders(status, -1);
      exchange.close();
    });
    server.start();
  }
}
