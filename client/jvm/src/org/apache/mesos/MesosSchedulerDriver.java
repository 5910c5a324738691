package org.apache.mesos;

import static java.util.Collections.emptyList;
import static java.util.Collections.singletonList;
import static java.util.Objects.requireNonNull;

import dev.mezzo.driver.Call;
import dev.mezzo.driver.Session;
import java.util.Collection;
import org.apache.mesos.Protos.*;
import org.apache.mesos.scheduler.Protos.OfferConstraints;

/**
 * Replaces the class of the Mesos jar, and speaks the v1 HTTP API instead of calling libmesos. It
 * has the methods of Mesos 1.11. Older interfaces lack some of them, so none has {@code @Override}.
 */
public class MesosSchedulerDriver implements SchedulerDriver {
  private final Session session;
  private final String master;
  private final Credential credential;

  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework, String master) {
    this(scheduler, framework, master, true);
  }

  public MesosSchedulerDriver(
      Scheduler scheduler, FrameworkInfo framework, String master, Credential credential) {
    this(scheduler, framework, master, true, credential);
  }

  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework, String master,
      boolean implicitAcknowledgements) {
    this(scheduler, framework, emptyList(), master, implicitAcknowledgements);
  }

  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework, String master,
      boolean implicitAcknowledgements, Credential credential) {
    this(scheduler, framework, emptyList(), master, implicitAcknowledgements, credential);
  }

  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework,
      Collection<String> suppressedRoles, String master, boolean implicitAcknowledgements) {
    this(scheduler, framework, suppressedRoles, master, implicitAcknowledgements, null);
  }

  @SuppressWarnings("this-escape") // the session uses the driver only after start()
  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework,
      Collection<String> suppressedRoles, String master, boolean implicitAcknowledgements,
      Credential credential) {
    requireNonNull(scheduler, "Not expecting a null Scheduler");
    requireNonNull(framework, "Not expecting a null FrameworkInfo");
    requireNonNull(suppressedRoles, "Not expecting a null suppressedRoles");
    this.master = requireNonNull(master, "Not expecting a null master");
    this.credential = credential;
    session = new Session(scheduler, this, framework, suppressedRoles, implicitAcknowledgements);
  }

  public Status start() {
    return session.start(master, credential);
  }

  public Status stop() {
    return stop(false);
  }

  public Status stop(boolean failover) {
    return session.stop(failover);
  }

  public Status abort() {
    return session.abort();
  }

  public Status join() {
    return session.join();
  }

  public Status run() {
    Status status = start();
    return status == Status.DRIVER_RUNNING ? join() : status;
  }

  public Status requestResources(Collection<Request> requests) {
    return session.send(Call.request(requests));
  }

  @SuppressWarnings("deprecation")
  public Status launchTasks(OfferID offerId, Collection<TaskInfo> tasks) {
    return launchTasks(singletonList(offerId), tasks);
  }

  @SuppressWarnings("deprecation")
  public Status launchTasks(OfferID offerId, Collection<TaskInfo> tasks, Filters filters) {
    return launchTasks(singletonList(offerId), tasks, filters);
  }

  public Status launchTasks(Collection<OfferID> offerIds, Collection<TaskInfo> tasks) {
    return launchTasks(offerIds, tasks, Filters.getDefaultInstance());
  }

  public Status launchTasks(
      Collection<OfferID> offerIds, Collection<TaskInfo> tasks, Filters filters) {
    Offer.Operation launch = Offer.Operation.newBuilder()
        .setType(Offer.Operation.Type.LAUNCH)
        .setLaunch(Offer.Operation.Launch.newBuilder().addAllTaskInfos(tasks))
        .build();
    return acceptOffers(offerIds, tasks.isEmpty() ? emptyList() : singletonList(launch), filters);
  }

  public Status acceptOffers(
      Collection<OfferID> offerIds, Collection<Offer.Operation> operations, Filters filters) {
    return session.send(Call.accept(offerIds, operations, filters));
  }

  public Status declineOffer(OfferID offerId) {
    return declineOffer(offerId, Filters.getDefaultInstance());
  }

  public Status declineOffer(OfferID offerId, Filters filters) {
    return session.send(Call.decline(offerId, filters));
  }

  public Status killTask(TaskID taskId) {
    return session.send(Call.kill(taskId));
  }

  public Status reviveOffers() {
    return session.setSuppressed(emptyList(), false);
  }

  public Status reviveOffers(Collection<String> roles) {
    return roles.isEmpty() ? session.status() : session.setSuppressed(roles, false);
  }

  public Status suppressOffers() {
    return session.setSuppressed(emptyList(), true);
  }

  public Status suppressOffers(Collection<String> roles) {
    return roles.isEmpty() ? session.status() : session.setSuppressed(roles, true);
  }

  public Status acknowledgeStatusUpdate(TaskStatus status) {
    return session.acknowledgeExplicitly(status);
  }

  public Status sendFrameworkMessage(ExecutorID executorId, SlaveID slaveId, byte[] data) {
    return session.send(Call.message(executorId, slaveId, data));
  }

  public Status reconcileTasks(Collection<TaskStatus> statuses) {
    return session.send(Call.reconcile(statuses));
  }

  @SuppressWarnings("deprecation")
  public Status updateFramework(FrameworkInfo frameworkInfo, Collection<String> suppressedRoles) {
    return session.update(frameworkInfo, suppressedRoles, new byte[0]);
  }

  public Status updateFramework(FrameworkInfo frameworkInfo, Collection<String> suppressedRoles,
      OfferConstraints offerConstraints) {
    return session.update(frameworkInfo, suppressedRoles, offerConstraints.toByteArray());
  }
}
