package dev.mezzo.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.function.Function;

/**
 * Writes a protobuf message by field number. Each framework has protobuf under another package, so
 * the driver names none of its classes. For that reason encoders are lambdas: the method reference
 * {@code TaskID::toByteArray} would name the protobuf class that declares the method.
 */
public final class Message {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  public Message add(int field, byte[] value) {
    writeVarint(field << 3 | Fields.LENGTH_DELIMITED);
    writeVarint(value.length);
    out.write(value, 0, value.length);
    return this;
  }

  Message add(int field, int value) {
    writeVarint(field << 3 | Fields.VARINT);
    writeVarint(value);
    return this;
  }

  <T> Message addAll(int field, Iterable<T> values, Function<T, byte[]> encoder) {
    for (T value : values) add(field, encoder.apply(value));
    return this;
  }

  Message addAll(int field, Iterable<String> values) {
    return addAll(field, values, value -> value.getBytes(UTF_8));
  }

  public byte[] toByteArray() {
    return out.toByteArray();
  }

  private void writeVarint(int value) {
    int rest = value;
    for (; (rest & ~0x7f) != 0; rest >>>= 7) out.write(rest & 0x7f | 0x80);
    out.write(rest);
  }
}
