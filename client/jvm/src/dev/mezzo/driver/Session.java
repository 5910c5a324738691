package dev.mezzo.driver;

import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import org.apache.mesos.Protos.*;
import org.apache.mesos.Protos.TaskStatus.Reason;
import org.apache.mesos.Scheduler;
import org.apache.mesos.SchedulerDriver;

/**
 * The state of one driver, from its start to its end. The lock is never held during a callback or
 * while waiting for the network. Source: Mesos src/sched/sched.cpp.
 */
public final class Session {
  static final Logger LOG = Logger.getLogger("dev.mezzo.driver");
  private static final long LAST_CALLS_MS = 10_000;

  private final Scheduler scheduler;
  private final SchedulerDriver driver;
  private final boolean acknowledgesUpdates;
  private final Callbacks callbacks;
  private final Sender sender = new Sender(this);
  /** Completes when the last calls are sent and the stream is closed. */
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  /** Completes when, after that, the last callback has returned. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private Status status = Status.DRIVER_NOT_STARTED;
  private Registration registration;
  private Endpoint endpoint;
  /** Null while the driver is disconnected. */
  private Subscription subscription;
  private boolean hasRegistered;

  public Session(Scheduler scheduler, SchedulerDriver driver, FrameworkInfo framework,
      Collection<String> suppressedRoles, boolean acknowledgesUpdates) {
    this.scheduler = scheduler;
    this.driver = driver;
    this.acknowledgesUpdates = acknowledgesUpdates;
    callbacks = new Callbacks(this, scheduler, driver);
    registration = new Registration(Registration.complete(framework), suppressedRoles, new byte[0]);
  }

  public Status start(String master, Credential credential) {
    String problem;
    synchronized (this) {
      if (status != Status.DRIVER_NOT_STARTED) return status;
      try {
        endpoint = new Endpoint(master, credential);
        status = Status.DRIVER_RUNNING;
        Threads.daemon("mezzo-events", new Subscriber(this, endpoint, callbacks)).start();
        return status;
      } catch (IOException e) {
        problem = e.getMessage();
        end(Status.DRIVER_ABORTED);
      }
    }
    scheduler.error(driver, problem);
    return Status.DRIVER_ABORTED;
  }

  /** Waits for the last calls, because many programs exit as soon as this returns. */
  public Status stop(boolean failover) {
    Status result;
    synchronized (this) {
      if (status == Status.DRIVER_NOT_STARTED) return status;
      result = status == Status.DRIVER_ABORTED ? status : Status.DRIVER_STOPPED;
      if (!failover) send(new Call(Call.Type.TEARDOWN, null));
      if (isRunning()) end(Status.DRIVER_STOPPED);
      status = Status.DRIVER_STOPPED;
    }
    closed.join();
    return result;
  }

  public synchronized Status abort() {
    if (isRunning()) end(Status.DRIVER_ABORTED);
    return status;
  }

  public Status join() {
    if (status() != Status.DRIVER_NOT_STARTED) ended.join();
    return status();
  }

  private void end(Status last) {
    status = last;
    Subscription open = subscription;
    Threads.daemon("mezzo-stop", () -> {
      try {
        if (!sender.close(LAST_CALLS_MS)) LOG.warning("the last calls could not be sent in time");
      } catch (InterruptedException e) {
        LOG.warning("interrupted while the last calls were sent");
      }
      if (open != null) open.close();
      closed.complete(null);
      callbacks.close(() -> ended.complete(null));
    }).start();
  }

  public synchronized Status send(Call call) {
    if (isRunning()) sender.send(call, subscription);
    return status;
  }

  /** No roles means all roles. */
  public synchronized Status setSuppressed(Collection<String> roles, boolean isSuppressed) {
    if (!isRunning()) return status;
    registration = registration.withSuppressed(roles, isSuppressed);
    Call.Type type = isSuppressed ? Call.Type.SUPPRESS : Call.Type.REVIVE;
    return send(new Call(type, new Message().addAll(1, roles)));
  }

  public Status update(FrameworkInfo given, Collection<String> suppressedRoles, byte[] constraints) {
    FrameworkInfo info = Registration.complete(given);
    synchronized (this) {
      if (!isRunning()) return status;
      if (!info.hasId() || !info.getId().equals(registration.info.getId())) {
        callbacks.error("updateFramework needs a FrameworkInfo with the id that `registered` gave");
        return status;
      }
      registration = new Registration(info, suppressedRoles, constraints);
      return send(registration.toCall(Call.Type.UPDATE_FRAMEWORK, endpoint));
    }
  }

  public Status acknowledgeExplicitly(TaskStatus update) {
    if (acknowledgesUpdates) {
      throw new IllegalStateException(
          "acknowledgeStatusUpdate needs a driver with implicitAcknowledgements = false");
    }
    return acknowledge(update);
  }

  private Status acknowledge(TaskStatus update) {
    return update.hasUuid() && update.hasSlaveId() ? send(Call.acknowledge(update)) : status();
  }

  /** {@code sent} is what the SUBSCRIBE said. The framework may have changed it since. */
  synchronized void onSubscribed(
      Subscription opened, Registration sent, FrameworkID id, MasterInfo master) {
    if (!isRunning()) {
      opened.close();
      return;
    }
    boolean isOutdated = sent != registration;
    subscription = opened;
    registration = registration.withId(id);
    if (isOutdated) send(registration.toCall(Call.Type.UPDATE_FRAMEWORK, endpoint));
    sender.onSubscribed(opened);
    if (hasRegistered) callbacks.post((to, from) -> to.reregistered(from, master));
    else callbacks.post((to, from) -> to.registered(from, id, master));
    hasRegistered = true;
  }

  synchronized void onDisconnected(boolean isFinal) {
    // After TEARDOWN the stream ends, perhaps before the answer to that call has been read.
    if (subscription == null || !isRunning()) return;
    subscription.close();
    subscription = null;
    if (!isFinal) callbacks.post((to, from) -> to.disconnected(from));
  }

  void onUpdate(TaskStatus update) {
    sender.confirm(update.getTaskId());
    callbacks.post((to, from) -> {
      to.statusUpdate(from, update);
      if (acknowledgesUpdates) acknowledge(update);
    });
  }

  /** The operator has certainly not carried out the call. */
  void onDropped(Call call) {
    if (call.type == Call.Type.TEARDOWN) {
      LOG.warning("TEARDOWN was not confirmed; tasks may run until the failover timeout");
    }
    boolean isAware = registration().has(FrameworkInfo.Capability.Type.PARTITION_AWARE);
    TaskState state = isAware ? TaskState.TASK_DROPPED : TaskState.TASK_LOST;
    endTasks(call, state, Reason.REASON_MASTER_DISCONNECTED, "Master disconnected");
  }

  /** The operator has refused the call, and would refuse it again. */
  void onInvalid(Call call, String answer) {
    String message = call.type + " was refused: " + answer;
    if (call.type == Call.Type.UPDATE_FRAMEWORK) callbacks.error(message);
    endTasks(call, TaskState.TASK_ERROR, Reason.REASON_TASK_INVALID, message);
  }

  private void endTasks(Call call, TaskState state, Reason reason, String message) {
    for (TaskStatus task : call.tasks) {
      onUpdate(task.toBuilder().setState(state).setReason(reason)
          .setSource(TaskStatus.Source.SOURCE_MASTER).setMessage(message)
          .setTimestamp(System.currentTimeMillis() / 1000.0).build());
    }
  }

  public synchronized Status status() {
    return status;
  }

  boolean isRunning() {
    return status() == Status.DRIVER_RUNNING;
  }

  synchronized Registration registration() {
    return registration;
  }
}
