package dev.mezzo.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The five operations of ZooKeeper's protocol that ZooKeeperState needs, for one thread. Nothing
 * depends on a session, so each connection starts a new one. After an IOException the next server
 * is tried; a refusal is an IllegalStateException. Source: ZooKeeper's zookeeper.jute.
 */
public final class ZooKeeperClient {
  public static final class Znode {
    public final byte[] data;
    public final int version;

    Znode(DataInputStream reply) throws IOException {
      data = readBytes(reply);
      reply.skipBytes(4 * Long.BYTES); // the ids and times of its creation and last change
      version = reply.readInt();
    }
  }

  private static final int CREATE = 1;
  private static final int DELETE = 2;
  private static final int GET_DATA = 4;
  private static final int SET_DATA = 5;
  private static final int GET_CHILDREN = 8;
  private static final int AUTH = 100;
  private static final int AUTH_XID = -4;
  private static final int READ = 1;
  private static final int ALL_PERMISSIONS = 31;
  /** Error codes: no such node, another version, the node exists. */
  private static final List<Integer> CONFLICTS = Arrays.asList(-101, -103, -110);
  /** Error codes: connection lost, timeout, session expired, session moved, throttled. */
  private static final List<Integer> PASSING = Arrays.asList(-4, -7, -112, -118, -127);
  /** ZooKeeper drops the connection of a larger request, which would be retried for ever. */
  private static final int MAX_REQUEST_BYTES = 0xfffff;
  private static final int MAX_REPLY_BYTES = 64 << 20;

  private final List<URI> servers = new ArrayList<>();
  private final int timeoutMs;
  private final String scheme;
  private final byte[] credentials;
  private Socket socket;
  private int nextServer;
  private int lastXid;
  /** The newest transaction seen. A server that is behind it refuses the connection. */
  private long lastZxid;

  /** {@code scheme} is null without authentication. */
  public ZooKeeperClient(String hosts, int timeoutMs, String scheme, byte[] credentials) {
    for (String host : hosts.split(",")) {
      URI server = URI.create("zk://" + host.trim());
      if (server.getHost() == null || server.getPort() < 0) {
        throw new IllegalArgumentException("'" + host + "' is not the HOST:PORT of a ZooKeeper");
      }
      servers.add(server);
    }
    this.timeoutMs = timeoutMs;
    this.scheme = scheme;
    this.credentials = credentials;
  }

  /** Returns null if there is no such node. */
  public Znode get(String path) throws IOException {
    DataInputStream reply = call(GET_DATA, path, false);
    return reply == null ? null : new Znode(reply);
  }

  public List<String> children(String path) throws IOException {
    DataInputStream reply = call(GET_CHILDREN, path, false);
    List<String> names = new ArrayList<>();
    int count = reply == null ? 0 : reply.readInt();
    while (names.size() < count) names.add(new String(readBytes(reply), UTF_8));
    return names;
  }

  /** As in libmesos, everybody may read the node. With credentials, only its creator may write. */
  public boolean create(String path, byte[] data) throws IOException {
    int flags = 0; // persistent
    DataInputStream reply = scheme == null
        ? call(CREATE, path, data, 1, ALL_PERMISSIONS, "world", "anyone", flags)
        : call(CREATE, path, data, 2, READ, "world", "anyone", ALL_PERMISSIONS, "auth", "", flags);
    return reply != null;
  }

  public boolean set(String path, byte[] data, int version) throws IOException {
    return call(SET_DATA, path, data, version) != null;
  }

  public boolean delete(String path, int version) throws IOException {
    return call(DELETE, path, version) != null;
  }

  /** The first field is the path. Returns null for a conflict. */
  private DataInputStream call(int operation, Object... fields) throws IOException {
    try {
      if (socket == null) connect();
      return check(exchange(++lastXid, operation, fields), fields[0]);
    } catch (IOException | RuntimeException e) {
      Socket broken = socket;
      socket = null;
      if (broken != null) broken.close();
      throw e;
    }
  }

  private void connect() throws IOException {
    URI server = servers.get(nextServer);
    nextServer = (nextServer + 1) % servers.size();
    socket = new Socket();
    socket.connect(new InetSocketAddress(server.getHost(), server.getPort()), timeoutMs);
    socket.setSoTimeout(timeoutMs);
    socket.setTcpNoDelay(true);
    // Protocol version, last transaction, timeout, no session, no password, not read-only.
    exchange(0, lastZxid, timeoutMs, 0L, new byte[16], false);
    if (scheme != null) check(exchange(AUTH_XID, AUTH, 0, scheme, credentials), "the credentials");
  }

  private DataInputStream check(DataInputStream reply, Object subject) throws IOException {
    reply.readInt(); // the xid; only one request is open at a time
    lastZxid = Math.max(lastZxid, reply.readLong());
    int error = reply.readInt();
    if (error == 0) return reply;
    if (CONFLICTS.contains(error)) return null;
    String problem = "ZooKeeper refused " + subject + " with KeeperException.Code " + error;
    if (PASSING.contains(error)) throw new IOException(problem);
    throw new IllegalStateException(problem);
  }

  private DataInputStream exchange(Object... fields) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    write(new DataOutputStream(request), fields);
    if (request.size() > MAX_REQUEST_BYTES) {
      throw new IllegalStateException("a variable in ZooKeeper must be smaller than 1 MiB");
    }
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    write(out, request.toByteArray());
    out.flush();
    byte[] reply = readBytes(new DataInputStream(socket.getInputStream()));
    return new DataInputStream(new ByteArrayInputStream(reply));
  }

  private static void write(DataOutputStream out, Object field) throws IOException {
    if (field instanceof Object[]) {
      for (Object part : (Object[]) field) write(out, part);
    } else if (field instanceof Integer) {
      out.writeInt((Integer) field);
    } else if (field instanceof Long) {
      out.writeLong((Long) field);
    } else if (field instanceof Boolean) {
      out.writeBoolean((Boolean) field);
    } else {
      byte[] bytes = field instanceof String ? ((String) field).getBytes(UTF_8) : (byte[]) field;
      out.writeInt(bytes.length);
      out.write(bytes);
    }
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length > MAX_REPLY_BYTES) throw new ProtocolException("the server is not a ZooKeeper");
    byte[] bytes = new byte[Math.max(length, 0)]; // -1 means null
    in.readFully(bytes);
    return bytes;
  }
}
