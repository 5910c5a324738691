package dev.mezzo.driver;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The driver's threads. Like those of libmesos, they do not keep the JVM alive. */
public final class Threads {
  private Threads() {}

  static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns one thread that runs work in order, and ignores new work after its shutdown. */
  public static ExecutorService newQueue(String name) {
    return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
        work -> daemon(name, work), new ThreadPoolExecutor.DiscardPolicy());
  }

  static void pause(long durationMs) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(durationMs));
  }
}
