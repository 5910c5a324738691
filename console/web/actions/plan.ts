import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Kind } from '../data/kinds.ts';

/** One request to the API server, made with the user's own token. */
export interface Write {
  readonly method: 'PATCH' | 'POST' | 'DELETE';
  /** Path relative to `api/kube/`. */
  readonly path: string;
  readonly body?: unknown;
}

/** A permission, as in `kubectl auth can-i`. */
export interface Right {
  readonly verb: 'create' | 'patch' | 'update' | 'delete' | 'get' | 'list';
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

export interface Change {
  readonly what: string;
  readonly before: string;
  readonly after: string;
}

/** Two revisions of the job with this uid. */
export interface Templates {
  readonly uid: string;
  readonly namespace: string;
  readonly before: number;
  readonly after: number;
}

/** The effect of an action, decided before anything is written. */
export interface Plan {
  readonly changes: readonly Change[];
  /** The effect in one sentence, where it is more than the change of a value. */
  readonly summary?: string;
  /** Side effects to warn the user about. */
  readonly warnings: readonly string[];
  /** The revisions of a job whose templates the panel compares. */
  readonly templates?: Templates;
  /** Text that the user must type to confirm an action that is irreversible or stops many tasks. */
  readonly typed?: string;
  readonly write: Write;
  /** Path of the object that is changed or created. */
  readonly object: string;
  /** The object from which the plan was made. */
  readonly seen?: KubeObject | undefined;
  readonly kubectl: string;
  /** The command that names the Pods which the change would evict. */
  readonly whatIf?: string;
  /** Message after success. */
  readonly done: string;
  /** Message after the undo. */
  readonly undone?: string;
  /** Why the action cannot be undone. If absent, reverting the write undoes it. */
  readonly noUndo?: string | undefined;
}

export interface Field {
  readonly name: string;
  readonly label: string;
  readonly value: string;
  /** Explanation below the label. */
  readonly hint?: string | undefined;
  readonly kind?: 'number' | 'lines';
  /** Options to choose from: value and text. */
  readonly options?: readonly (readonly [string, string])[];
}

export type Values = { readonly [field: string]: string };

export interface Action {
  readonly name: string;
  /** Button label. In the menu, an ellipsis is appended to it. */
  readonly title: string;
  readonly right: Right;
  readonly fields?: readonly Field[];
  /** Whether the action accepts a reason, which is stored in the object. */
  readonly takesMessage?: boolean;
  readonly isRisky?: boolean;
  /**
   * Returns a plan, or a message explaining why the values are invalid or there is nothing to do.
   */
  readonly decide: (values: Values) => Plan | string;
}

export interface Target {
  readonly kind: Kind;
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** An object that exists, as the page has read it. */
export type StoredTarget = Target & { readonly seen: KubeObject };
