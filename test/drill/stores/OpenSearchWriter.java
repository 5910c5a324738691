import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Writes each batch as one bulk request to an index with three copies, of which two must be active. */
public class OpenSearchWriter extends Writer {
  private static final Pattern HIT = Pattern.compile("\"number\":(\\d+),\"value\":\"([^\"]*)\"");

  private final StringBuilder bulk = new StringBuilder();
  private HttpClient client;

  public static void main(String[] args) throws Exception {
    new OpenSearchWriter().run();
  }

  @Override
  void connect() {
    client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(3)).build();
  }

  @Override
  void create() throws Exception {
    // The volumes share this machine's disk, which may be fuller than OpenSearch allows.
    call("PUT", "/_cluster/settings", """
        {"persistent": {"cluster.routing.allocation.disk.threshold_enabled": false}}""");
    if (!call("GET", "/_cat/indices", "").contains("records"))
      call("PUT", "/records", """
          {"settings": {"number_of_shards": 3, "number_of_replicas": 2}}""");
    call("GET", "/_cluster/health?wait_for_status=green", "");
  }

  @Override
  Future<?> write(int number, String value) {
    bulk.append("{\"index\":{\"_id\":\"%d\"}}\n{\"number\":%d,\"value\":\"%s\"}\n".formatted(number, number, value));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  void flush() throws Exception {
    final String body = bulk.toString();
    bulk.setLength(0);
    final String answer = call("POST", "/records/_bulk?wait_for_active_shards=2&filter_path=errors,items.*.error.type", body);
    if (!answer.contains("\"errors\":false")) throw new IOException(answer);
  }

  @Override
  void readAll(BiConsumer<Integer, String> found) throws Exception {
    call("POST", "/records/_refresh", "");
    for (int last = -1; ; ) {
      final String page = call("POST", "/records/_search?allow_partial_search_results=false", """
          {"size": 2000, "sort": ["number"], "search_after": [%d]}""".formatted(last));
      final var hits = HIT.matcher(page).results().toList();
      if (hits.isEmpty()) return;
      for (var hit : hits) {
        last = Integer.parseInt(hit.group(1));
        found.accept(last, hit.group(2));
      }
    }
  }

  private String call(String method, String path, String body) throws Exception {
    final HttpRequest request = HttpRequest.newBuilder(URI.create("http://opensearch:9200" + path))
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .header("Content-Type", "application/json")
        .timeout(Duration.ofSeconds(30))
        .build();
    final HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) throw new IOException(response.statusCode() + " " + response.body());
    return response.body();
  }
}
