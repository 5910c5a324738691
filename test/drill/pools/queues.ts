import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { Kubectl } from '../../../local-cluster/kubectl.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { equal, type Finding } from '../drill.ts';
import { workQueueImage } from './workQueueImage.ts';
import { yarnImage } from './yarnImage.ts';

export const EXAMPLES = join(REPOSITORY, 'examples/pool');

/** A real system whose workers the pool in `examples/pool/NAME` sizes. */
export interface Queue {
  /** Name of the example's folder, of its manager's job and Service, and of the framework. */
  readonly name: string;
  /** The port of the Service that the probe reads. */
  readonly port: number;
  image(): Promise<string>;
  submit(kubectl: Kubectl): Promise<unknown>;
  /** Judges the results. Returns undefined until the work has ended. */
  judge(kubectl: Kubectl): Promise<readonly Finding[] | undefined>;
}

const logOf = (kubectl: Kubectl, job: string): Promise<string> =>
  kubectl(['logs', '--tail=-1', `--selector=mezzo.dev/job=${job}`]);

export const YARN: Queue = {
  name: 'yarn',
  port: 8088,
  image: yarnImage,
  submit: (kubectl) => kubectl(['apply', '-f', join(EXAMPLES, 'yarn/wordcount.yaml')]),
  async judge(kubectl) {
    const client = ['pods', '--selector=mezzo.dev/job=wordcount'];
    const phase = await kubectl(['get', ...client, '-o=jsonpath={.items[*].status.phase}']);
    if (phase !== 'Succeeded' && phase !== 'Failed') return undefined;
    const log = await logOf(kubectl, 'wordcount');
    if (phase === 'Failed')
      return [
        equal(
          'the MapReduce job',
          log.match(/^.*(Exception|failed).*/gm)?.at(-1) ?? phase,
          'Succeeded',
        ),
      ];
    const counts = (log.match(/^\w+\t\d+$/gm) ?? []).join(' ').replaceAll('\t', '=');
    return [
      // The files have 1,000 + 2,000 + … + 12,000 lines.
      equal('word counts', counts, 'be=156000 not=78000 or=78000 to=156000'),
      equal('attempts of 12 maps', /Launched map tasks=(\d+)/.exec(log)?.[1], '12'),
    ];
  },
};

const TASKS = 40;
/** The last task keeps one worker busy while the pool stops the others. */
const SUBMIT = `for i in $(seq 101 ${100 + TASKS}); do
  echo "sleep $((i == ${100 + TASKS} ? 100 : 4)); printf $i | sha256sum" > /tmp/in/$i
done`;
const inManager = (kubectl: Kubectl, script: string): Promise<string> =>
  kubectl(['exec', 'service/workqueue', '--', 'sh', '-ec', script]);

export const WORK_QUEUE: Queue = {
  name: 'workqueue',
  port: 9123,
  image: workQueueImage,
  submit: (kubectl) => inManager(kubectl, SUBMIT),
  async judge(kubectl) {
    const ended = (await logOf(kubectl, 'workqueue')).match(/^task=.*/gm) ?? [];
    if (ended.length < TASKS) return undefined;
    const outputs = await inManager(kubectl, 'cd /tmp/out; grep . *');
    const right = Array.from({ length: TASKS }, (_, index) => String(101 + index)).filter((name) =>
      outputs.includes(`${name}:${createHash('sha256').update(name).digest('hex')}`),
    );
    const dispatched = /dispatched=(\d+)/.exec(ended.at(-1) ?? '')?.[1];
    return [
      equal('tasks with the right checksum', right.length, TASKS),
      equal(`attempts of ${TASKS} tasks`, Number(dispatched), TASKS),
    ];
  },
};
