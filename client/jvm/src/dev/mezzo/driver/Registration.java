package dev.mezzo.driver;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.apache.mesos.Protos.FrameworkID;
import org.apache.mesos.Protos.FrameworkInfo;
import org.apache.mesos.Protos.FrameworkInfo.Capability;

/** What the framework tells the operator in each SUBSCRIBE. It never changes. */
final class Registration {
  final FrameworkInfo info;
  private final Set<String> suppressedRoles;
  /** Encoded OfferConstraints; empty if there are none. */
  private final byte[] constraints;

  Registration(FrameworkInfo info, Collection<String> suppressedRoles, byte[] constraints) {
    this.info = info;
    this.suppressedRoles = new TreeSet<>(suppressedRoles);
    this.constraints = constraints;
  }

  /** Fills in an empty user and host name, as libmesos does. */
  static FrameworkInfo complete(FrameworkInfo given) {
    FrameworkInfo.Builder info = given.toBuilder();
    if (given.getUser().isEmpty()) info.setUser(System.getProperty("user.name"));
    if (given.getId().getValue().isEmpty()) info.clearId();
    try {
      if (given.getHostname().isEmpty()) info.setHostname(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException e) {
      Session.LOG.info("FrameworkInfo.hostname stays empty: " + e);
    }
    return info.build();
  }

  Registration withId(FrameworkID id) {
    return new Registration(info.toBuilder().setId(id).build(), suppressedRoles, constraints);
  }

  /** As in SUPPRESS and REVIVE, no roles means all roles. */
  Registration withSuppressed(Collection<String> roles, boolean isSuppressed) {
    Set<String> next = new TreeSet<>(suppressedRoles);
    Collection<String> named = roles.isEmpty() ? roles() : roles;
    if (isSuppressed) next.addAll(named);
    else next.removeAll(named);
    // A SUBSCRIBE that suppresses a foreign role would be refused.
    next.retainAll(roles());
    return new Registration(info, next, constraints);
  }

  boolean has(Capability.Type type) {
    return info.getCapabilitiesList().stream().anyMatch(given -> given.getType() == type);
  }

  /** Returns SUBSCRIBE or UPDATE_FRAMEWORK, which have the same fields. */
  Call toCall(Call.Type type, Endpoint endpoint) {
    // The token decides the principal, and the operator refuses any other.
    FrameworkInfo sent = endpoint.hasToken() ? info.toBuilder().clearPrincipal().build() : info;
    Message body = new Message().add(1, sent.toByteArray()).addAll(2, suppressedRoles);
    if (constraints.length > 0) body.add(3, constraints);
    return new Call(type, body);
  }

  @SuppressWarnings("deprecation") // frameworks without MULTI_ROLE still use `role`
  private Set<String> roles() {
    Set<String> roles = new TreeSet<>();
    if (!has(Capability.Type.MULTI_ROLE)) roles.add(info.getRole());
    for (int index = 0; index < info.getRolesCount(); index++) roles.add(info.getRoles(index));
    return roles;
  }
}
