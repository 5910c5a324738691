import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { FromServer } from './server.ts';

// The calls and events of the operator, without validation or allocation. Every offer is identical.

interface Stream {
  readonly id: string;
  readonly response: ServerResponse;
  offers: number;
}

interface SchedulerCall {
  readonly type: string;
  readonly framework_id?: { readonly value: string };
  readonly accept?: { readonly operations: readonly [{ readonly launch: Launch }] };
  readonly acknowledge?: { readonly task_id: TaskId; readonly uuid: string };
}
interface TaskId {
  readonly value: string;
}
export interface TaskInfo {
  readonly task_id: TaskId;
  readonly command: { readonly value: string };
}
interface Launch {
  readonly task_infos: readonly [TaskInfo];
}

/** A step is an index into `STATES`. */
interface TaskHandlers {
  launch(framework: string, task: TaskInfo): void;
  acknowledge(framework: string, task: TaskId, step: number): void;
}

export const STATES = ['TASK_STARTING', 'TASK_RUNNING', 'TASK_FINISHED'] as const;
const AGENT = { value: 'node-1' };
const RESOURCES = ['cpus', 'mem', 'disk'].map((name) => ({
  name,
  type: 'SCALAR',
  role: '*',
  scalar: { value: 1_000 },
  allocation_info: { role: '*' },
}));

const streams = new Map<string, Stream>();

function send({ response }: Stream, event: object): void {
  const json = JSON.stringify(event);
  response.write(`${json.length}\n${json}`);
}

function offer(stream: Stream): void {
  stream.offers += 1;
  const newOffer = {
    id: { value: `${stream.id}-${stream.offers}` },
    framework_id: { value: stream.id },
    agent_id: AGENT,
    hostname: AGENT.value,
    resources: RESOURCES,
  };
  send(stream, { type: 'OFFERS', offers: { offers: [newOffer] } });
}

/** Sends a status update. Its UUID encodes the step, so the server needs to store no task state. */
export function update(framework: string, task_id: TaskId, step: number): void {
  const state = STATES[step];
  const stream = streams.get(framework);
  if (state === undefined || stream === undefined) return;
  const status = { task_id, agent_id: AGENT, state, source: 'SOURCE_EXECUTOR', uuid: `${step}` };
  send(stream, { type: 'UPDATE', update: { status } });
}

function subscribe(response: ServerResponse): void {
  const stream: Stream = { id: randomUUID(), response, offers: 0 };
  streams.set(stream.id, stream);
  response.writeHead(200, { 'Content-Type': 'application/json', 'Mesos-Stream-Id': stream.id });
  send(stream, { type: 'SUBSCRIBED', subscribed: { framework_id: { value: stream.id } } });
  for (let index = 0; index < 10; index += 1) offer(stream);
}

function answer(tasks: TaskHandlers, call: SchedulerCall, response: ServerResponse): void {
  if (call.type === 'SUBSCRIBE') {
    subscribe(response);
    return;
  }
  response.statusCode = 202;
  response.end();
  const stream = streams.get(call.framework_id?.value ?? '');
  if (stream === undefined) return;
  if (call.accept !== undefined) {
    tasks.launch(stream.id, call.accept.operations[0].launch.task_infos[0]);
    offer(stream);
  } else if (call.acknowledge !== undefined)
    tasks.acknowledge(stream.id, call.acknowledge.task_id, Number(call.acknowledge.uuid));
}

function onRequest(tasks: TaskHandlers, request: IncomingMessage, response: ServerResponse): void {
  const chunks: Buffer[] = [];
  request.on('data', (chunk: Buffer) => chunks.push(chunk));
  request.on('end', () => {
    answer(tasks, JSON.parse(Buffer.concat(chunks).toString()) as SchedulerCall, response);
  });
}

export function serveTasks(tasks: TaskHandlers): void {
  const server = createServer((request, response) => onRequest(tasks, request, response));
  // The connections of the load are idle while the operator starts and has its turns.
  server.keepAliveTimeout = 0;
  server.listen(0, '127.0.0.1', () => {
    const { port } = server.address() as AddressInfo;
    process.send?.({ kind: 'listening', port } satisfies FromServer);
  });
  process.on('message', () => {
    const { user, system } = process.cpuUsage();
    const stats = { rssMb: process.memoryUsage.rss() / 2 ** 20, cpuMs: (user + system) / 1_000 };
    process.send?.({ kind: 'stats', stats: { ...stats, podWrites: 0 } } satisfies FromServer);
  });
  process.on('disconnect', () => process.exit());
}
