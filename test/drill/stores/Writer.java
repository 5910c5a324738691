import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Writes numbered records at a steady rate until the file /tmp/stop exists, then reads them back
 * over a new connection. A batch is repeated until the store acknowledges all of it, so the
 * acknowledged records are exactly those below the printed count. writerPod.ts reads the output.
 */
abstract class Writer {
  private static final int BATCH = 25;
  private static final long PAUSE_MS = 200;

  /** Opens a connection, and closes the previous one. */
  abstract void connect() throws Exception;

  /** Creates the topic, table or index with three replicas, unless it exists. */
  abstract void create() throws Exception;

  abstract Future<?> write(int number, String value);

  /** Sends the records that `write` has only collected. Throws unless all are acknowledged. */
  void flush() throws Exception {}

  abstract void readAll(BiConsumer<Integer, String> found) throws Exception;

  private int failures = 0;

  final void run() throws Exception {
    connectAndRetry(() -> { create(); return null; });
    failures = 0;
    int acknowledged = 0;
    long maxWaitMs = 0;
    while (!Files.exists(Path.of("/tmp/stop"))) {
      final int first = acknowledged;
      final long startMs = System.currentTimeMillis();
      try {
        writeBatch(first);
      } catch (Exception error) {
        report(error);
        connectAndRetry(() -> writeBatch(first));
      }
      maxWaitMs = Math.max(maxWaitMs, System.currentTimeMillis() - startMs);
      acknowledged += BATCH;
      System.out.println("acknowledged " + acknowledged);
      Thread.sleep(PAUSE_MS);
    }
    final int repeated = failures;
    final BitSet intact = new BitSet();
    connectAndRetry(() -> {
      readAll((number, value) -> { if (valueOf(number).equals(value)) intact.set(number); });
      return null;
    });
    System.out.printf(
        "result {\"acknowledged\":%d,\"read\":%d,\"repeated\":%d,\"maxWaitMs\":%d}%n",
        acknowledged, intact.get(0, acknowledged).cardinality(), repeated, maxWaitMs);
    System.exit(0);
  }

  private static String valueOf(int number) {
    return "record " + number;
  }

  private Void writeBatch(int first) throws Exception {
    final List<Future<?>> answers = new ArrayList<>();
    for (int number = first; number < first + BATCH; number++) answers.add(write(number, valueOf(number)));
    flush();
    for (Future<?> answer : answers) answer.get(30, TimeUnit.SECONDS);
    return null;
  }

  private void connectAndRetry(Callable<Void> action) throws InterruptedException {
    while (true) {
      try {
        connect();
        action.call();
        return;
      } catch (Exception error) {
        report(error);
        Thread.sleep(1000);
      }
    }
  }

  private void report(Exception error) {
    failures++;
    System.out.println("failed: " + error);
  }
}
