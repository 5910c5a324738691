import { type Resources, sumOf } from './resources.ts';

/**
 * The figures of one node or of several, as `kubectl describe nodes` has them. Unless a node is
 * over-allocated, `total` is the sum of `requested`, `unavailable`, `idle` and the open offers.
 */
export interface NodeFigures<Amounts = Resources> {
  /** The allocatable resources. */
  readonly total: Amounts;
  /** The requests of all Pods that are bound to the node and have not ended. */
  readonly requested: Amounts;
  /** The part of `requested` that no role pays for. */
  readonly outside: Amounts;
  /** What is not requested, but cannot be given to a new Pod now. */
  readonly unavailable: Amounts;
  readonly idle: Amounts;
}

const eachFigure = <To>(of: (name: keyof NodeFigures) => To): NodeFigures<To> => ({
  total: of('total'),
  requested: of('requested'),
  outside: of('outside'),
  unavailable: of('unavailable'),
  idle: of('idle'),
});

export const mapFigures = <From, To>(figures: NodeFigures<From>, map: (amounts: From) => To) =>
  eachFigure((name) => map(figures[name]));

/** Adds up the figures of nodes. */
export const sumFigures = (nodes: readonly { readonly figures?: NodeFigures | undefined }[]) =>
  eachFigure((name) => sumOf(nodes.map(({ figures }) => figures?.[name] ?? {})));
