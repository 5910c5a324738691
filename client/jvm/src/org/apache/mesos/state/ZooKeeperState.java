package org.apache.mesos.state;

import dev.mezzo.driver.Threads;
import dev.mezzo.driver.ZooKeeperClient;
import dev.mezzo.driver.ZooKeeperClient.Znode;
import java.io.IOException;
import java.util.Iterator;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

/**
 * Replaces the class of the Mesos jar. Each variable is a child of one znode. Operations run in
 * order, and wait for as long as ZooKeeper is away. Source: Mesos src/state/zookeeper.cpp.
 */
public class ZooKeeperState extends AbstractState {
  private static final long RETRY_MS = 1_000;

  private final ExecutorService thread = Threads.newQueue("mezzo-zookeeper");
  private final ZooKeeperClient zooKeeper;
  private final String parent;

  public ZooKeeperState(String servers, long timeout, TimeUnit unit, String znode) {
    this(servers, timeout, unit, znode, null, null);
  }

  public ZooKeeperState(
      String servers, long timeout, TimeUnit unit, String znode, String scheme, byte[] credentials) {
    String[] hostsAndRoot = servers.split("(?=/)", 2);
    int timeoutMs = (int) Math.min(unit.toMillis(timeout), Integer.MAX_VALUE);
    zooKeeper = new ZooKeeperClient(hostsAndRoot[0], timeoutMs, scheme, credentials);
    String root = hostsAndRoot.length > 1 ? hostsAndRoot[1] : "";
    parent = root.replaceFirst("/$", "") + znode.replaceFirst("/$", "");
  }

  @Override
  public Future<Variable> fetch(String name) {
    return submit(() -> {
      Znode stored = zooKeeper.get(parent + "/" + name);
      return stored == null ? Entry.withNewUuid(name, new byte[0]) : Entry.decode(name, stored.data);
    });
  }

  /** The result is null if the variable has changed since it was fetched. */
  @Override
  public Future<Variable> store(Variable variable) {
    Entry fetched = (Entry) variable;
    Entry next = Entry.withNewUuid(fetched.name, fetched.value());
    String path = parent + "/" + fetched.name;
    return submit(() -> {
      Znode stored = zooKeeper.get(path);
      if (stored == null) {
        for (int end = parent.indexOf('/'); end >= 0; ) {
          end = parent.indexOf('/', end + 1);
          zooKeeper.create(end < 0 ? parent : parent.substring(0, end), new byte[0]);
        }
        return zooKeeper.create(path, next.encode()) ? next : null;
      }
      Entry current = Entry.decode(fetched.name, stored.data);
      if (current.hasUuidOf(next)) return next; // only the answer to an earlier try was lost
      boolean isStored =
          current.hasUuidOf(fetched) && zooKeeper.set(path, next.encode(), stored.version);
      return isStored ? next : null;
    });
  }

  @Override
  public Future<Boolean> expunge(Variable variable) {
    Entry fetched = (Entry) variable;
    String path = parent + "/" + fetched.name;
    return submit(() -> {
      Znode stored = zooKeeper.get(path);
      return stored != null
          && Entry.decode(fetched.name, stored.data).hasUuidOf(fetched)
          && zooKeeper.delete(path, stored.version);
    });
  }

  @Override
  public Future<Iterator<String>> names() {
    return submit(() -> new TreeSet<>(zooKeeper.children(parent.isEmpty() ? "/" : parent)).iterator());
  }

  private <T> Future<T> submit(Callable<T> operation) {
    return thread.submit(() -> {
      for (int tries = 0; ; tries++) {
        try {
          return operation.call();
        } catch (IOException e) {
          // The first failure is usual: ZooKeeper closes the connection of an idle session.
          if (tries == 0) continue;
          Logger.getLogger("dev.mezzo.driver").warning("waiting for ZooKeeper: " + e);
          Thread.sleep(RETRY_MS);
        }
      }
    });
  }
}
