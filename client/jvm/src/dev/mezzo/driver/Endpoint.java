package dev.mezzo.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.apache.mesos.Protos.Credential;

/** Where the operator is, and how it and the framework authenticate each other. */
final class Endpoint {
  static final String PATH = "/api/v1/scheduler";

  private final String tokenFile = variable("TOKEN_FILE");
  private final String caFile = variable("MEZZO_CA_FILE");
  private final Credential credential;
  final URI home;

  /** Throws if a setting is wrong. {@code credential} may be null. */
  Endpoint(String master, Credential credential) throws IOException {
    String url = variable("MEZZO_URL");
    this.home = parse(url != null ? url : master);
    this.credential = credential;
    authorization();
    if (isSecure()) tls();
  }

  boolean hasToken() {
    return tokenFile != null;
  }

  /**
   * Opens a connection to one replica. Its certificate must have the configured host name, because
   * a standby redirects to the address of a Pod, while the certificate names the Service.
   */
  HttpConnection connect(URI replica) throws IOException {
    if (!home.getScheme().equals(replica.getScheme()) || replica.getHost() == null) {
      throw new IOException("refused a redirect from " + home + " to " + replica);
    }
    return new HttpConnection(replica, isSecure() ? tls() : null, home.getHost());
  }

  /** Returns the header's value, or null. The token rotates, so it is read for each call. */
  String authorization() throws IOException {
    if (hasToken()) {
      try {
        return "Bearer " + new String(Files.readAllBytes(Paths.get(tokenFile)), UTF_8).trim();
      } catch (IOException e) {
        throw new IOException("TOKEN_FILE must name a readable file: " + e, e);
      }
    }
    if (credential == null) return null;
    String pair = credential.getPrincipal() + ":" + credential.getSecret();
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
  }

  private boolean isSecure() {
    return home.getScheme().equals("https");
  }

  /** Reads the CA for each connection, so that it can be replaced. */
  private SSLSocketFactory tls() throws IOException {
    if (caFile == null) return (SSLSocketFactory) SSLSocketFactory.getDefault();
    try (InputStream pem = new FileInputStream(caFile)) {
      KeyStore trusted = KeyStore.getInstance("JKS");
      trusted.load(null, null);
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        trusted.setCertificateEntry("ca-" + trusted.size(), ca);
      }
      if (trusted.size() == 0) throw new IOException(caFile + " is empty");
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("MEZZO_CA_FILE must name a file of PEM certificates: " + e, e);
    }
  }

  /** Accepts a URL, and the forms HOST:PORT and master@HOST:PORT of libmesos. */
  private static URI parse(String address) throws IOException {
    // The address of ZooKeeper may contain a password.
    String problem = "'" + address.replaceFirst("//.*@", "//") + "' is not the address of Mezzo's"
        + " operator; set MEZZO_URL to http://HOST:PORT or https://HOST:PORT";
    boolean isUrl = address.contains("://");
    try {
      URI url = new URI(isUrl ? address : "http://" + address.replaceFirst("^master@", ""));
      boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
      if (isHttp && url.getHost() != null && (isUrl || url.getPort() > 0)) return url.resolve(PATH);
    } catch (URISyntaxException e) {
      throw new IOException(problem, e);
    }
    throw new IOException(problem);
  }

  private static String variable(String name) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? null : value;
  }
}
