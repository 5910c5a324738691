import { runPart } from './runPart.ts';

await runPart(1);
