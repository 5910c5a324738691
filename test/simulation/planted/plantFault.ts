import { existsSync, readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { type Fault, faultNamed } from './faults.ts';

const urlOf = ({ file }: Fault): URL => new URL(`../../../operator/src/${file}`, import.meta.url);

/** Says why the fault's text cannot be replaced, and how to repair the table. */
export function whyNotPlantable(fault: Fault): string | undefined {
  const url = urlOf(fault);
  const count = existsSync(url) ? readFileSync(url, 'utf8').split(fault.text).length - 1 : 0;
  if (count === 1) return undefined;
  return [
    `the text of the planted fault ${fault.name} must occur once in operator/src/${fault.file}, but occurs ${count} times: ${fault.text}`,
    `Edit its row in test/simulation/planted/faults/, so that it makes the same mistake in the present code (${fault.bug}).`,
    `Then see it caught: npm run sim -- --planted ${fault.name}`,
  ].join('\n');
}

/** Changes the operator's source as this process loads it. Nothing is written to disk. */
export function plantFault(name: string): void {
  const fault = faultNamed(name);
  const why = whyNotPlantable(fault);
  if (why !== undefined) throw new Error(why);
  const target = urlOf(fault);
  const source = readFileSync(target, 'utf8').replace(fault.text, () => fault.replacement);
  registerHooks({
    load: (url, context, nextLoad) =>
      url === target.href ? { ...nextLoad(url, context), source } : nextLoad(url, context),
  });
}
