import { describe, expect, test } from '@jest/globals';
import type { KubeObject, WatchEvent } from '../ports/kubeApi.ts';
import { CONFIG_MAPS, PODS } from '../schema/kubeKinds.ts';
import { parseObject } from './objects.ts';
import { WatchStream } from './watchStream.ts';

/**
 * Formats metadata as kube-apiserver does: struct fields in Go declaration order, and map keys
 * sorted.
 */
const metadata = (fields: string, more = ''): string =>
  `{"name":"p","namespace":"a","uid":"u-1","resourceVersion":"7","annotations":{"k":"v"}${more},"managedFields":[${fields}]}`;
const pod = (fields: string, more = ''): string =>
  `{"kind":"Pod","apiVersion":"v1","metadata":${metadata(fields, more)},"spec":{"nodeName":"n","volumes":[{"name":"x"}]},"status":{"phase":"Pending"}}`;
const plainFields =
  '{"manager":"mezzo","operation":"Update","fieldsV1":{"f:metadata":{"f:finalizers":{".":{},"v:\\"x\\"":{}}}}},{"manager":"kubelet","subresource":"status"}';

const withoutFields = (text: string): unknown => {
  const object = JSON.parse(text) as { metadata: { managedFields?: unknown } };
  delete object.metadata.managedFields;
  return object;
};

describe('parseObject', () => {
  test.each<[string, string]>([
    ['ordinary fields', pod(plainFields)],
    [
      'manager names that resemble the end marker',
      pod('{"manager":"}]},\\"spec\\":"},{"manager":"}]},"}'),
    ],
    [
      'a label that resembles the start marker',
      pod(plainFields, ',"labels":{"l":",\\"managedFields\\":["}'),
    ],
    [
      'an annotation of spec and all',
      pod('{"manager":"m"}', ',"labels":{"l":"}]},\\"spec\\":{}"}'),
    ],
  ])('skips the managedFields of a Pod: %s', (_what, text) => {
    expect(parseObject(PODS, text)).toEqual(withoutFields(text));
  });

  test.each<[string, string]>([
    ['without managedFields', '{"metadata":{"name":"p"},"spec":{}}'],
    ['whose metadata come last', `{"metadata":${metadata(plainFields)}}`],
    ['with an empty list', pod('')],
  ])('does not skip any text when parsing a Pod %s', (_what, text) => {
    expect(parseObject(PODS, text)).toEqual(JSON.parse(text));
  });

  test('does not skip any text for kinds other than Pod, because their keys may be in any order', () => {
    const text = `{"metadata":{"managedFields":[${plainFields}],"name":"c"},"data":[{"a":[{}]}],"spec":{}}`;
    expect(parseObject(CONFIG_MAPS, text)).toEqual(JSON.parse(text));
  });
});

describe('WatchStream', () => {
  const asked: string[] = [];
  const read = (lines: readonly string[], isHeld?: boolean): string[] => {
    asked.length = 0;
    const events: WatchEvent<KubeObject>[] = [];
    const holds = ({ namespace, name }: { namespace?: string; name: string }, ...of: string[]) => {
      asked.push([namespace, name, ...of].join(' '));
      return isHeld === true;
    };
    const given = isHeld === undefined ? undefined : holds;
    const stream = new WatchStream('watch', PODS, given, (event) => events.push(event));
    for (const line of lines) stream.push(Buffer.from(`${line}\n`));
    return events.map((event) =>
      event.kind === 'bookmark'
        ? `bookmark ${event.resourceVersion}`
        : `${event.kind} ${event.object.metadata.resourceVersion}`,
    );
  };
  const event = (type: string, object = pod(plainFields)): string =>
    `{"type":"${type}","object":${object}}`;

  test('reports an event as a bookmark if its version is already cached, and otherwise includes the object', () => {
    expect(read([event('ADDED'), event('MODIFIED')], true)).toEqual(['bookmark 7', 'bookmark 7']);
    expect(asked).toEqual(['a p u-1 7', 'a p u-1 7']);
    expect(read([event('ADDED'), event('MODIFIED')], false)).toEqual(['added 7', 'modified 7']);
    expect(read([event('ADDED')])).toEqual(['added 7']);
  });

  test('never skips a deletion, even if its version is cached', () => {
    expect(read([event('DELETED')], true)).toEqual(['deleted 7']);
    expect(asked).toEqual([]);
  });

  test('checks the cache only if the metadata fields are in the order in which Go serializes them', () => {
    const sorted =
      '{"apiVersion":"mezzo.dev/v1alpha1","kind":"Role","metadata":{"name":"p","resourceVersion":"7","uid":"u-1"}}';
    expect(read([event('ADDED', sorted)], true)).toEqual(['added 7']);
    expect(asked).toEqual([]);
  });
});
