import static java.util.Collections.emptyList;
import static java.util.Collections.singletonList;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.mesos.*;
import org.apache.mesos.Protos.*;
import org.apache.mesos.Protos.FrameworkInfo.Capability;
import org.apache.mesos.scheduler.Protos.OfferConstraints;

/**
 * A scheduler that prints each callback as a line, and runs the commands on its standard input.
 * "on CALLBACK COMMAND; COMMAND" runs the commands within the next such callback. System properties
 * choose the FrameworkInfo and the constructor.
 */
public class Puppet implements Scheduler {
  private final Deque<Offer> offers = new ConcurrentLinkedDeque<>();
  private final Map<String, String> plans = new ConcurrentHashMap<>();
  private final Set<Thread> callbackThreads = ConcurrentHashMap.newKeySet();
  private final AtomicInteger activeCallbacks = new AtomicInteger();
  private final FrameworkInfo.Builder info = FrameworkInfo.newBuilder();
  private MesosSchedulerDriver driver;
  private volatile TaskStatus lastUpdate;

  public static void main(String[] args) throws Exception {
    Puppet puppet = new Puppet();
    puppet.driver = puppet.createDriver();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) puppet.run(line);
  }

  private MesosSchedulerDriver createDriver() {
    info.setUser("").setName(System.getProperty("name")).setFailoverTimeout(600);
    if (System.getProperty("id") != null) info.getIdBuilder().setValue(System.getProperty("id"));
    if (System.getProperty("principal") != null) info.setPrincipal(System.getProperty("principal"));
    if (Boolean.getBoolean("partitionAware")) {
      info.addCapabilitiesBuilder().setType(Capability.Type.PARTITION_AWARE);
    }
    String master = System.getProperty("master", "zk://zookeeper.invalid:2181/mesos");
    boolean implicit = !Boolean.getBoolean("explicit");
    Credential credential = Credential.newBuilder().setPrincipal("ann").setSecret("s3cret").build();
    List<String> all = singletonList("*");
    switch (System.getProperty("constructor", "plain")) {
      case "credential": return new MesosSchedulerDriver(this, info.build(), master, credential);
      case "acks": return new MesosSchedulerDriver(this, info.build(), master, implicit);
      case "acks,credential":
        return new MesosSchedulerDriver(this, info.build(), master, implicit, credential);
      case "roles": return new MesosSchedulerDriver(this, info.build(), all, master, implicit);
      case "roles,credential":
        return new MesosSchedulerDriver(this, info.build(), all, master, implicit, credential);
      default: return new MesosSchedulerDriver(this, info.build(), master);
    }
  }

  private void run(String line) {
    String[] plan = line.split(" ", 3);
    if (plan[0].equals("on")) {
      plans.put(plan[1], plan[2]);
      return;
    }
    for (String command : line.split("; ")) {
      System.out.println(command + " = " + execute(command.split(" ")));
    }
  }

  private Object execute(String[] words) {
    switch (words[0]) {
      case "start":
        Status status = driver.start();
        Thread joiner = new Thread(() -> System.out.println("joined " + driver.join()));
        joiner.setDaemon(true);
        joiner.start();
        return status;
      case "stop": return driver.stop();
      case "failover": return driver.stop(true);
      case "abort": return driver.abort();
      case "launch": return launch(words[1]);
      case "decline": return driver.declineOffer(offers.removeLast().getId());
      case "kill": return driver.killTask(TaskID.newBuilder().setValue(words[1]).build());
      case "suppress": return driver.suppressOffers();
      case "revive": return driver.reviveOffers();
      case "reconcile": return driver.reconcileTasks(emptyList());
      case "request": return driver.requestResources(emptyList());
      case "message":
        return driver.sendFrameworkMessage(ExecutorID.newBuilder().setValue("e").build(),
            SlaveID.newBuilder().setValue("a").build(), words[1].getBytes());
      case "update":
        info.setWebuiUrl(words[1]);
        return driver.updateFramework(info.build(), emptyList(), OfferConstraints.getDefaultInstance());
      case "acknowledge": return driver.acknowledgeStatusUpdate(lastUpdate);
      case "threads": return callbackThreads.size();
      case "version":
        MesosNativeLibrary.load();
        return MesosNativeLibrary.version().compareTo(new MesosNativeLibrary.Version(1, 11));
      case "sleep": return sleep(Long.parseLong(words[1]));
      case "exit":
        Runtime.getRuntime().halt(0);
        return null;
      case "throw": throw new IllegalStateException("thrown on purpose");
      default: throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private static String sleep(long durationMs) {
    try {
      Thread.sleep(durationMs);
      return "slept";
    } catch (InterruptedException e) {
      return "interrupted";
    }
  }

  private Status launch(String id) {
    Offer offer = offers.removeLast();
    TaskInfo.Builder task = TaskInfo.newBuilder().setName(id).setSlaveId(offer.getSlaveId());
    task.getTaskIdBuilder().setValue(id);
    task.getCommandBuilder().setValue("serve");
    task.addResourcesBuilder().setName("cpus").setType(Value.Type.SCALAR).getScalarBuilder().setValue(0.1);
    task.addResourcesBuilder().setName("mem").setType(Value.Type.SCALAR).getScalarBuilder().setValue(32);
    return driver.launchTasks(singletonList(offer.getId()), singletonList(task.build()));
  }

  private void called(String callback, Object detail) {
    callbackThreads.add(Thread.currentThread());
    if (activeCallbacks.incrementAndGet() > 1) System.out.println("overlap " + callback);
    try {
      String plan = plans.remove(callback);
      System.out.println((callback + " " + detail).trim());
      if (plan != null) run(plan);
    } finally {
      activeCallbacks.decrementAndGet();
    }
  }

  public void registered(SchedulerDriver from, FrameworkID id, MasterInfo master) {
    info.setId(id);
    called("registered", id.getValue());
  }

  public void reregistered(SchedulerDriver from, MasterInfo master) {
    offers.clear();
    called("reregistered", "");
  }

  public void resourceOffers(SchedulerDriver from, List<Offer> given) {
    offers.addAll(given);
    called("offers", given.size());
  }

  public void offerRescinded(SchedulerDriver from, OfferID id) {
    offers.removeIf(offer -> offer.getId().equals(id));
    called("rescinded", id.getValue());
  }

  public void statusUpdate(SchedulerDriver from, TaskStatus status) {
    lastUpdate = status;
    // Spark looks up the agent of each update, and fails if there is none.
    String lack = status.hasSlaveId() ? "" : " without an agent";
    called("status", status.getTaskId().getValue() + " " + status.getState() + lack);
  }

  public void frameworkMessage(SchedulerDriver from, ExecutorID executor, SlaveID agent, byte[] data) {
    called("message", executor.getValue() + " " + agent.getValue() + " " + new String(data));
  }

  public void disconnected(SchedulerDriver from) {
    called("disconnected", "");
  }

  public void slaveLost(SchedulerDriver from, SlaveID agent) {
    called("agentLost", agent.getValue());
  }

  public void executorLost(SchedulerDriver from, ExecutorID executor, SlaveID agent, int status) {
    called("executorLost", executor.getValue() + " " + agent.getValue() + " " + status);
  }

  public void error(SchedulerDriver from, String message) {
    called("error", message);
  }
}
