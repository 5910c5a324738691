package dev.mezzo.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.Map;
import java.util.TreeMap;

/** The head of an HTTP response, and its body as a stream. */
final class HttpResponse extends InputStream {
  private static final int MAX_LINE_BYTES = 16_384;
  private static final int MAX_TEXT_BYTES = 1_000;

  final int status;
  final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final InputStream in;
  private boolean hasMoreChunks;
  /** Unread bytes of the present chunk, or of a body without chunks. */
  private int remaining;

  HttpResponse(InputStream in) throws IOException {
    this.in = in;
    status = parseNumber(readLine(in).replaceFirst("^HTTP/1\\.. (\\d+).*", "$1"), 10);
    for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
      String[] parts = line.split(":", 2);
      if (parts.length == 2) headers.put(parts[0], parts[1].trim());
    }
    hasMoreChunks = "chunked".equalsIgnoreCase(headers.get("Transfer-Encoding"));
    remaining = hasMoreChunks ? 0 : parseNumber(headers.getOrDefault("Content-Length", "0"), 10);
  }

  @Override
  public int read() throws IOException {
    if (remaining == 0 && hasMoreChunks) startChunk();
    if (remaining == 0) return -1;
    int next = in.read();
    if (next < 0) throw new EOFException("the connection was closed");
    remaining--;
    return next;
  }

  private void startChunk() throws IOException {
    String size = readLine(in);
    if (size.isEmpty()) size = readLine(in); // that was the end of the previous chunk
    remaining = parseNumber(size, 16);
    hasMoreChunks = remaining > 0;
    if (!hasMoreChunks) readLine(in);
  }

  /** Reads the next record of a body in RecordIO: its length, a line feed, and its bytes. */
  byte[] readRecord() throws IOException {
    int length = parseNumber(readLine(this), 10);
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    while (record.size() < length) {
      int next = read();
      if (next < 0) throw new EOFException("the stream ended within an event");
      record.write(next);
    }
    return record.toByteArray();
  }

  /** Reads the whole body, and returns the status with the beginning of the body. */
  String readText() throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (int next = read(); next >= 0; next = read()) {
      if (text.size() < MAX_TEXT_BYTES) text.write(next);
    }
    return (status + " " + new String(text.toByteArray(), UTF_8)).trim();
  }

  private static String readLine(InputStream from) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = from.read(); next != '\n'; next = from.read()) {
      if (next < 0) throw new EOFException("the connection was closed");
      if (line.length() > MAX_LINE_BYTES) throw new ProtocolException("a line is too long");
      line.append((char) next);
    }
    return line.toString().trim();
  }

  private static int parseNumber(String text, int radix) throws ProtocolException {
    if (!text.matches(radix == 10 ? "\\d{1,9}" : "\\p{XDigit}{1,7}")) {
      throw new ProtocolException("the answer is not that of a scheduler API; check MEZZO_URL");
    }
    return Integer.parseInt(text, radix);
  }
}
