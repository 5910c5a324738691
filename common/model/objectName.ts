import { shortHash } from './hash.ts';

const PLAIN_NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/**
 * An object name derived from any text: the text itself if it is a valid name, else a readable part
 * and a hash.
 */
export function objectNameFor(text: string): string {
  if (PLAIN_NAME.test(text)) return text;
  const slug = text
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replaceAll(/^-+|-+$/g, '')
    .slice(0, 40)
    .replace(/-+$/, '');
  return `${slug === '' ? 'x' : slug}-${shortHash(text, 10)}`;
}
