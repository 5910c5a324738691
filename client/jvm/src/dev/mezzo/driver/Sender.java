package dev.mezzo.driver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.mesos.Protos.TaskID;
import org.apache.mesos.Protos.TaskStatus;

/**
 * Sends calls in order, on a thread of its own. A call that fails for a passing reason is repeated
 * while its subscription lasts. It never ends the subscription: without a failover timeout, that
 * would end all tasks.
 */
final class Sender {
  private static final int RETRY_MS = 1_000;

  private final ExecutorService thread = Threads.newQueue("mezzo-calls");
  private final Session session;
  /** Tasks whose launch was sent, and that have had no update yet. */
  private final Map<TaskID, TaskStatus> unconfirmed = new ConcurrentHashMap<>();

  Sender(Session session) {
    this.session = session;
  }

  /** {@code subscription} is null while the driver is disconnected. */
  void send(Call call, Subscription subscription) {
    thread.execute(() -> deliver(call, subscription));
  }

  void confirm(TaskID task) {
    unconfirmed.remove(task);
  }

  /** Asks for the tasks whose launch may have been lost with the previous leader. */
  void onSubscribed(Subscription subscription) {
    thread.execute(() -> reconcile(new ArrayList<>(unconfirmed.values()), subscription));
  }

  /** Waits until the earlier calls are sent, and ends the thread. Returns false at the timeout. */
  boolean close(long timeoutMs) throws InterruptedException {
    thread.shutdown();
    return thread.awaitTermination(timeoutMs, TimeUnit.MILLISECONDS);
  }

  private void deliver(Call call, Subscription subscription) {
    for (TaskStatus task : call.tasks) unconfirmed.put(task.getTaskId(), task);
    while (subscription != null && subscription.isOpen()) {
      try {
        String answer = subscription.post(call);
        if (answer.startsWith("2")) return;
        Session.LOG.warning(call.type + " was answered with " + answer);
        if (answer.matches("(?s)(400|409|413).*") && !isAboutTheStream(answer)) {
          session.onInvalid(call, answer);
          return;
        }
        if (!answer.matches("(?s)(401|429|500|503).*")) {
          // A proxy's 502 or 504 does not say whether the operator got the call.
          if (answer.matches("(?s)50[24].*")) throw new IOException(answer);
          break;
        }
      } catch (IOException e) {
        if (session.isRunning()) Session.LOG.warning(call.type + " failed: " + e);
        if (!(e instanceof Subscription.NotSentException) && !isRepeatable(call)) {
          // The tasks may be running, so only the operator can say that they are lost.
          reconcile(call.tasks, subscription);
          return;
        }
      }
      Threads.pause(RETRY_MS);
    }
    session.onDropped(call);
  }

  private static boolean isAboutTheStream(String answer) {
    return answer.matches("(?is).*(stream-id|framework cannot be found).*");
  }

  private static boolean isRepeatable(Call call) {
    return call.type != Call.Type.ACCEPT && call.type != Call.Type.MESSAGE;
  }

  private void reconcile(List<TaskStatus> tasks, Subscription subscription) {
    // An empty list would ask for all tasks.
    if (!tasks.isEmpty()) deliver(Call.reconcile(tasks), subscription);
  }
}
