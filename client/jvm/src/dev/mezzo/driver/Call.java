package dev.mezzo.driver;

import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.mesos.Protos.*;

/**
 * A call of the v1 scheduler API. The numbers are those of Mesos's v1/scheduler/scheduler.proto.
 * The messages inside a call have the same encoding in v0 and v1.
 */
public final class Call {
  enum Type {
    SUBSCRIBE(1, 3), TEARDOWN(2, 0), ACCEPT(3, 4), DECLINE(4, 5), REVIVE(5, 15), KILL(6, 6),
    ACKNOWLEDGE(8, 8), RECONCILE(9, 9), MESSAGE(10, 10), REQUEST(11, 11), SUPPRESS(12, 16),
    UPDATE_FRAMEWORK(17, 19);

    final int number;
    /** The field of the envelope that holds the body; 0 if the call has no body. */
    final int field;

    Type(int number, int field) {
      this.number = number;
      this.field = field;
    }
  }

  private static final int UUID_OF_TASK_STATUS = 11;

  final Type type;
  /** The tasks that this call launches. Each names its agent: Spark fails on an update without. */
  final List<TaskStatus> tasks = new ArrayList<>();
  private final Message body;

  Call(Type type, Message body) {
    this.type = type;
    this.body = body;
  }

  byte[] encode(FrameworkID framework) {
    Message envelope = new Message();
    if (!framework.getValue().isEmpty()) envelope.add(1, framework.toByteArray());
    envelope.add(2, type.number);
    if (type.field != 0) envelope.add(type.field, body.toByteArray());
    return envelope.toByteArray();
  }

  public static Call accept(
      Collection<OfferID> offers, Collection<Offer.Operation> operations, Filters filters) {
    Call call = new Call(Type.ACCEPT, new Message()
        .addAll(1, offers, offer -> offer.toByteArray())
        .addAll(2, operations, operation -> operation.toByteArray())
        .add(3, filters.toByteArray()));
    for (Offer.Operation operation : operations) {
      List<TaskInfo> launched = new ArrayList<>(operation.getLaunch().getTaskInfosList());
      launched.addAll(operation.getLaunchGroup().getTaskGroup().getTasksList());
      for (TaskInfo task : launched) {
        call.tasks.add(TaskStatus.newBuilder().setTaskId(task.getTaskId())
            .setSlaveId(task.getSlaveId()).setState(TaskState.TASK_STAGING).build());
      }
    }
    return call;
  }

  public static Call decline(OfferID offer, Filters filters) {
    return new Call(
        Type.DECLINE, new Message().add(1, offer.toByteArray()).add(2, filters.toByteArray()));
  }

  public static Call kill(TaskID task) {
    return new Call(Type.KILL, new Message().add(1, task.toByteArray()));
  }

  public static Call message(ExecutorID executor, SlaveID agent, byte[] data) {
    return new Call(Type.MESSAGE,
        new Message().add(1, agent.toByteArray()).add(2, executor.toByteArray()).add(3, data));
  }

  public static Call request(Collection<Request> requests) {
    return new Call(
        Type.REQUEST, new Message().addAll(1, requests, request -> request.toByteArray()));
  }

  public static Call reconcile(Collection<TaskStatus> statuses) {
    return new Call(Type.RECONCILE, new Message().addAll(1, statuses, status -> {
      Message task = new Message().add(1, status.getTaskId().toByteArray());
      if (status.hasSlaveId()) task.add(2, status.getSlaveId().toByteArray());
      return task.toByteArray();
    }));
  }

  static Call acknowledge(TaskStatus status) {
    try {
      // getUuid() returns a class of protobuf.
      byte[] uuid = new Fields(status.toByteArray()).bytes(UUID_OF_TASK_STATUS);
      return new Call(Type.ACKNOWLEDGE, new Message()
          .add(1, status.getSlaveId().toByteArray())
          .add(2, status.getTaskId().toByteArray())
          .add(3, uuid));
    } catch (ProtocolException e) {
      throw new IllegalArgumentException("the TaskStatus cannot be read", e);
    }
  }
}
