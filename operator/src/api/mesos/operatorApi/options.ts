import type { AccessReviewer } from '../../../../../common/access/accessReview.ts';
import type { KubeApi } from '../../../../../common/ports/kubeApi.ts';
import type { WrittenCall } from '../../../mesosAdmin/calls/types.ts';
import type { ClusterListener, ClusterViewer } from '../../../mesosAdmin/state/types.ts';
import type { MasterFacts } from './masterFacts.ts';

/** Options of the read endpoints and the operator API. */
export interface OperatorApiOptions {
  readonly cluster: ClusterViewer;
  readonly access: AccessReviewer;
  /**
   * Kubernetes client that writes only while this process is the leader. Its writes are visible in
   * the caches immediately.
   */
  readonly kube: KubeApi;
  /**
   * If true, writes impersonate the caller, so the audit log names the caller instead of the
   * operator.
   */
  readonly impersonate: boolean;
  /** Called when a call has changed objects. */
  readonly onWritten?: (call: WrittenCall) => void;
  readonly facts: () => MasterFacts;
  /** This process's command-line flags as they were given, without secrets. */
  readonly flags: { readonly [name: string]: string };
  readonly logLevel: string;
  /**
   * Calls the listener after every change of tasks, agents and frameworks; returns a function that
   * unsubscribes.
   */
  readonly onChange: (listener: ClusterListener) => () => void;
}
