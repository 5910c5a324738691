import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { z } from 'zod';
import type { Probe } from '../probe.ts';

const QueueStatus = z.tuple([z.object({ tasks_waiting: z.number() })]);
const WorkerStatus = z.array(
  z.object({ address_port: z.string(), total_tasks_running: z.number() }),
);

/** Reads a Work Queue manager on the port of its workers, as `work_queue_status` does. */
export const workQueueProbe: Probe = {
  unit: 'tasks',
  async read(queue, signal) {
    // A task that is dispatched between the two requests is counted twice, but never missed.
    const [status] = QueueStatus.parse(await request(queue, 'queue_status', signal));
    const workers = WorkerStatus.parse(await request(queue, 'worker_status', signal));
    const members = workers.map(({ address_port, total_tasks_running }) => ({
      address: address_port.replace(/:\d+$/, ''),
      load: total_tasks_running,
      isBusy: total_tasks_running > 0,
    }));
    return { waiting: status.tasks_waiting, members };
  },
};

/** Sends one line. The manager answers with JSON, and closes the connection. */
function request({ hostname, port }: URL, line: string, signal: AbortSignal): Promise<unknown> {
  const socket = connect({ host: hostname, port: Number(port), signal });
  socket.write(`${line}\n`);
  return json(socket);
}
