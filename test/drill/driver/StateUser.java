import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.*;
import java.util.concurrent.TimeUnit;
import org.apache.mesos.Log;
import org.apache.mesos.MesosExecutorDriver;
import org.apache.mesos.state.*;
import org.apache.mesos.v1.scheduler.V0Mesos;
import org.apache.mesos.v1.scheduler.V1Mesos;

/** Uses the other classes of libmesos as its standard input says, and prints each result. */
public class StateUser {
  private static final String SERVERS = System.getProperty("servers");
  private static final Map<String, Variable> held = new HashMap<>();
  private static State state;

  public static void main(String[] args) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Object result;
      try {
        result = execute(line.split(" "));
      } catch (Exception | LinkageError e) {
        result = e.getMessage();
      }
      System.out.println(line + " = " + result);
    }
  }

  private static Object execute(String[] words) throws Exception {
    switch (words[0]) {
      case "open": // open ZNODE [USER:PASSWORD]
        state = words.length == 2
            ? new ZooKeeperState(SERVERS, 10, TimeUnit.SECONDS, words[1])
            : new ZooKeeperState(SERVERS, 10, TimeUnit.SECONDS, words[1], "digest", words[2].getBytes());
        return "open";
      case "fetch": // fetch HANDLE NAME
        return hold(words[1], state.fetch(words[2]).get());
      case "store": // store HANDLE VALUE
        byte[] value = words[2].equals("huge") ? new byte[1 << 20] : words[2].getBytes();
        return hold(words[1], state.store(held.get(words[1]).mutate(value)).get());
      case "expunge": return state.expunge(held.get(words[1])).get();
      case "names":
        List<String> names = new ArrayList<>();
        state.names().get().forEachRemaining(names::add);
        return names;
      case "MesosExecutorDriver": return new MesosExecutorDriver(null);
      case "Log": return new Log(1, "log", Collections.<String>emptySet());
      case "V0Mesos": return new V0Mesos(null, null, "master");
      case "V1Mesos": return new V1Mesos(null, "master");
      case "LevelDBState": return new LevelDBState("state");
      case "LogState": return new LogState(SERVERS, 1, TimeUnit.SECONDS, "/log", 1, "log");
      default: throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private static String hold(String handle, Variable variable) {
    if (variable == null) return null;
    held.put(handle, variable);
    return "'" + new String(variable.value()) + "'";
  }
}
