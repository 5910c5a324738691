import { shortHash } from './hash.ts';

const PLAIN_NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/**
 * Derives an object name from any text. A valid name is returned unchanged; any other text becomes
 * a readable part plus a hash.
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
