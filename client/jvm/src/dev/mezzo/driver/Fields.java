package dev.mezzo.driver;

import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads a protobuf message by field number. An absent field is empty or zero. */
public final class Fields {
  static final int VARINT = 0;
  static final int FIXED_64 = 1;
  static final int LENGTH_DELIMITED = 2;
  static final int FIXED_32 = 5;

  private final Map<Integer, Long> numbers = new HashMap<>();
  private final Map<Integer, List<byte[]>> chunks = new HashMap<>();

  public Fields(byte[] message) throws ProtocolException {
    ByteBuffer in = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
    try {
      while (in.hasRemaining()) readField(in);
    } catch (BufferUnderflowException e) {
      throw new ProtocolException("a protobuf message ends within a field");
    }
  }

  public byte[] bytes(int field) {
    return all(field).isEmpty() ? new byte[0] : all(field).get(0);
  }

  List<byte[]> all(int field) {
    return chunks.getOrDefault(field, Collections.emptyList());
  }

  long number(int field) {
    return numbers.getOrDefault(field, 0L);
  }

  Fields message(int field) throws ProtocolException {
    return new Fields(bytes(field));
  }

  private void readField(ByteBuffer in) throws ProtocolException {
    int tag = (int) readVarint(in);
    int field = tag >>> 3;
    switch (tag & 7) {
      case VARINT:
        numbers.put(field, readVarint(in));
        break;
      case FIXED_64:
        numbers.put(field, in.getLong());
        break;
      case FIXED_32:
        numbers.put(field, (long) in.getInt());
        break;
      case LENGTH_DELIMITED:
        long length = readVarint(in);
        if (length < 0 || length > in.remaining()) throw new BufferUnderflowException();
        byte[] chunk = new byte[(int) length];
        in.get(chunk);
        chunks.computeIfAbsent(field, key -> new ArrayList<>()).add(chunk);
        break;
      default:
        throw new ProtocolException("field " + field + " of a protobuf message has an unknown type");
    }
  }

  private static long readVarint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) return value;
    }
  }
}
