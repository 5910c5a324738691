package org.apache.mesos.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mezzo.driver.Fields;
import dev.mezzo.driver.Message;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

/**
 * A variable as a znode stores it. Each write gets a new UUID, which tells whether the variable has
 * changed, also if it was deleted and created again. Source: Mesos state/state.proto.
 */
final class Entry extends Variable {
  private static final int UUID_BYTES = 16;

  final String name;
  private final byte[] uuid;
  private final byte[] value;

  private Entry(String name, byte[] uuid, byte[] value) {
    this.name = name;
    this.uuid = uuid;
    this.value = value;
  }

  static Entry withNewUuid(String name, byte[] value) {
    UUID random = UUID.randomUUID();
    ByteBuffer uuid = ByteBuffer.allocate(UUID_BYTES);
    uuid.putLong(random.getMostSignificantBits()).putLong(random.getLeastSignificantBits());
    return new Entry(name, uuid.array(), value);
  }

  static Entry decode(String name, byte[] data) {
    String problem = "the znode of '" + name + "' does not hold a variable of ZooKeeperState";
    try {
      Fields fields = new Fields(data);
      if (fields.bytes(2).length != UUID_BYTES) throw new IllegalStateException(problem);
      return new Entry(name, fields.bytes(2), fields.bytes(3));
    } catch (ProtocolException e) {
      throw new IllegalStateException(problem, e);
    }
  }

  byte[] encode() {
    return new Message().add(1, name.getBytes(UTF_8)).add(2, uuid).add(3, value).toByteArray();
  }

  boolean hasUuidOf(Entry other) {
    return Arrays.equals(uuid, other.uuid);
  }

  @Override
  public byte[] value() {
    return value.clone();
  }

  @Override
  public Variable mutate(byte[] changed) {
    return new Entry(name, uuid, changed.clone());
  }

  /** The inherited method is native. */
  @Override
  @SuppressWarnings({"deprecation", "removal"})
  protected void finalize() {}
}
