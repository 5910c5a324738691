/**
 * Public API of `mezzo/client`: a scheduler client for the Mesos v1 HTTP API that works with Mezzo
 * and any Mesos master.
 */
export { type Codec, jsonCodec } from './src/codec.ts';
export type { SchedulerHandlers } from './src/eventHandling.ts';
export { createFileIdStore, type FrameworkIdStore } from './src/idStore.ts';
export { protobufCodec } from './src/protobufCodec.ts';
export {
  fits,
  rangesOf,
  reserved,
  scalar,
  scalarOf,
  take,
  takeRevocable,
} from './src/resources.ts';
export type { TaskRunnerOptions } from './src/runner/runnerOptions.ts';
export { TaskRunner } from './src/runner/taskRunner.ts';
export type { Agent, TaskSpec, TaskUpdate } from './src/runner/taskSpec.ts';
export { SchedulerClient, type SchedulerClientOptions } from './src/schedulerClient.ts';
export { SchedulerError, type SchedulerErrorCode } from './src/schedulerError.ts';
export { isTerminal, shellTask, TERMINAL_STATES } from './src/tasks.ts';
export type {
  Filters,
  FrameworkInfo,
  InverseOffer,
  Offer,
  OfferConstraints,
  Operation,
  OperationStatus,
  Resource,
  ResourceRequest,
  SchedulerEvent,
  TaskInfo,
  TaskRef,
  TaskStatus,
} from './src/wire.ts';
