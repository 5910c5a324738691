package dev.mezzo.driver;

import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.logging.Level;
import org.apache.mesos.Scheduler;
import org.apache.mesos.SchedulerDriver;

/** Calls the framework's scheduler: in order, on one thread, and without holding a lock. */
final class Callbacks {
  private final ExecutorService thread = Threads.newQueue("mezzo-callbacks");
  private final Session session;
  private final Scheduler scheduler;
  private final SchedulerDriver driver;

  Callbacks(Session session, Scheduler scheduler, SchedulerDriver driver) {
    this.session = session;
    this.scheduler = scheduler;
    this.driver = driver;
  }

  /** The callback is skipped if the driver has ended before its turn. */
  void post(BiConsumer<Scheduler, SchedulerDriver> callback) {
    thread.execute(() -> {
      try {
        if (session.isRunning()) callback.accept(scheduler, driver);
      } catch (Throwable e) {
        Session.LOG.log(Level.SEVERE, "a callback of the scheduler threw; the driver aborts", e);
        session.abort();
      }
    });
  }

  void error(String message) {
    post((unused, alsoUnused) -> {
      session.abort();
      scheduler.error(driver, message);
    });
  }

  /** Runs {@code last} when the present callback has returned, and ends the thread. */
  void close(Runnable last) {
    thread.execute(last);
    thread.shutdown();
  }
}
