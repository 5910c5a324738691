package org.apache.mesos;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;

/** Replaces the class of the Mesos jar that loads libmesos. */
public class MesosNativeLibrary {
  public static final String VERSION = "1.11.0";

  public static class Version implements Comparable<Version> {
    public final long major;
    public final long minor;
    public final long patch;

    public Version(long major, long minor, long patch) {
      if (major < 0 || minor < 0 || patch < 0) {
        throw new IllegalArgumentException("A version must not be negative");
      }
      this.major = major;
      this.minor = minor;
      this.patch = patch;
    }

    public Version(long major, long minor) {
      this(major, minor, 0);
    }

    public Version(long major) {
      this(major, 0, 0);
    }

    @Override
    public int compareTo(Version other) {
      return Comparator.<Version>comparingLong(version -> version.major)
          .thenComparingLong(version -> version.minor)
          .thenComparingLong(version -> version.patch)
          .compare(this, other);
    }

    public boolean equals(Version other) {
      return other != null && compareTo(other) == 0;
    }

    public boolean before(Version other) {
      return compareTo(other) < 0;
    }

    public boolean after(Version other) {
      return compareTo(other) > 0;
    }
  }

  public static Version version() {
    return new Version(1, 11, 0);
  }

  public static void load(String path) {}

  /**
   * Loads nothing. Each class of the Mesos jar that has native methods calls this when it is
   * initialized, so this is where the classes that are not replaced get their error.
   */
  public static void load() {
    StackTraceElement[] stack = new Throwable().getStackTrace();
    String caller = stack.length > 1 ? stack[1].getClassName() : "";
    if (caller.startsWith("org.apache.mesos.") && hasNativeMethods(caller)) throw missing(caller);
  }

  /** Returns the error for a class that cannot work without libmesos. */
  public static UnsatisfiedLinkError missing(String className) {
    return new UnsatisfiedLinkError(className + " needs libmesos, and Mezzo's driver jar does not"
        + " replace it. The jar has only MesosSchedulerDriver and state.ZooKeeperState; configure"
        + " the framework to do without this class.");
  }

  private static boolean hasNativeMethods(String className) {
    try {
      ClassLoader loader = MesosNativeLibrary.class.getClassLoader();
      for (Method method : Class.forName(className, false, loader).getDeclaredMethods()) {
        if (Modifier.isNative(method.getModifiers())) return true;
      }
      return false;
    } catch (ClassNotFoundException | NoClassDefFoundError e) {
      return false; // a class of a framework, in a package such as org.apache.mesos.chronos
    }
  }
}
