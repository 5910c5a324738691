import { asciiJson } from '../../../../../common/http/recordIo.ts';
import { hasLongList, LongList } from '../../../../../common/model/longList.ts';

/** Approximate length of a text. */
const TEXT_LENGTH = 16 * 1024;

/** Encodes JSON as ASCII in a sequence of short strings, so that the event loop is not blocked. */
export function* jsonTexts(value: object): Generator<string> {
  const output = { text: '' };
  yield* write(value, output);
  yield output.text;
}

interface Output {
  text: string;
}

function* write(value: unknown, output: Output): Generator<string> {
  if (value instanceof LongList) yield* writeElements(value, output);
  else if (isObject(value)) yield* writeFields(value, output);
  else output.text += asciiJson(value);
}

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function* writeFields(fields: object, output: Output): Generator<string> {
  output.text += '{';
  let comma = '';
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined) continue;
    output.text += `${comma}${asciiJson(name)}:`;
    comma = ',';
    yield* write(value, output);
    if (output.text.length >= TEXT_LENGTH) yield take(output);
  }
  output.text += '}';
}

function* writeElements(list: LongList, output: Output): Generator<string> {
  output.text += '[';
  let comma = '';
  for (const element of list) {
    output.text += comma;
    comma = ',';
    if (hasLongList(element)) yield* writeFields(element, output);
    else output.text += asciiJson(element);
    if (output.text.length >= TEXT_LENGTH) yield take(output);
  }
  output.text += ']';
}

function take(output: Output): string {
  const { text } = output;
  output.text = '';
  return text;
}
