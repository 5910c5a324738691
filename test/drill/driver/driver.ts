import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Drill, Finding } from '../drill.ts';
import { ACCESS_SCENES } from './accessScenes.ts';
import { CALL_SCENES } from './callScenes.ts';
import { prepareJars } from './jars.ts';
import { LIFE_SCENES, wholeLife } from './lifeScenes.ts';
import { type Scene, Stage } from './stage.ts';
import { STATE_SCENES } from './stateScenes.ts';

/** Scenes mostly wait, so several run at a time. */
const SCENES_AT_A_TIME = 4;

export const driver: Drill = {
  async run(say, moreJars = []) {
    say('building the driver');
    const folder = await mkdtemp(join(tmpdir(), 'driver-'));
    const jars = await prepareJars(
      folder,
      moreJars.map((jar) => resolve(jar)),
    );
    const scenes: (readonly [string, Scene])[] = [
      ...Object.entries({ ...CALL_SCENES, ...LIFE_SCENES, ...ACCESS_SCENES, ...STATE_SCENES }),
      ...[...jars.classPaths].map(([jar, path]) => [`Mesos ${jar}`, wholeLife(jar, path)] as const),
    ];
    const findings: (readonly Finding[])[] = [];
    const waiting = scenes.entries();
    const playWaiting = async (): Promise<void> => {
      for (const [index, [name, scene]] of waiting) {
        findings[index] = await Stage.play(scene, jars);
        say(`played ${name}`);
      }
    };
    await Promise.all(Array.from({ length: SCENES_AT_A_TIME }, playWaiting));
    return [...jars.findings, ...findings.flat()];
  },
};
