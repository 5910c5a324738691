import { asciiJson } from '../../../../../common/http/recordIo.ts';

/** Number of list elements per chunk. */
const ELEMENTS_PER_CHUNK = 64;

/** A JSON value whose long lists are built lazily, when they are serialized. */
export interface Parts {
  readonly [field: string]: Parts | string | number | (() => Lists);
}
type Lists = { readonly [field: string]: unknown };

/** Encodes JSON as ASCII in a sequence of short strings, so that the event loop is not blocked. */
export function* jsonTexts(value: Parts): Generator<string> {
  yield '{';
  for (const [index, [name, part]] of Object.entries(value).entries()) {
    yield `${index === 0 ? '' : ','}${asciiJson(name)}:`;
    if (typeof part === 'function') yield* listsIn(part());
    else if (typeof part === 'object') yield* jsonTexts(part);
    else yield asciiJson(part);
  }
  yield '}';
}

function* listsIn(lists: Lists): Generator<string> {
  yield '{';
  for (const [index, [name, list]] of Object.entries(lists).entries()) {
    yield `${index === 0 ? '' : ','}${asciiJson(name)}:`;
    if (Array.isArray(list)) yield* elementsOf(list);
    else yield asciiJson(list);
  }
  yield '}';
}

function* elementsOf(list: readonly unknown[]): Generator<string> {
  yield '[';
  for (let at = 0; at < list.length; at += ELEMENTS_PER_CHUNK) {
    const some = list.slice(at, at + ELEMENTS_PER_CHUNK).map(asciiJson);
    yield `${at === 0 ? '' : ','}${some.join(',')}`;
  }
  yield ']';
}
