package org.apache.mesos.state;

import org.apache.mesos.MesosNativeLibrary;

/** Replaces the native base class, so that LevelDBState and LogState fail with their own names. */
public abstract class AbstractState implements State {
  public AbstractState() {
    if (!(this instanceof ZooKeeperState)) throw MesosNativeLibrary.missing(getClass().getName());
  }
}
