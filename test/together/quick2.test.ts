import { runPart } from './runPart.ts';

await runPart('quick', 2);
