/**
 * Descriptions of wire messages: one table per message, one line per field. They are data, so that
 * one reader and one writer serve all messages, in JSON and in protobuf.
 */

export type ScalarType =
  | 'string'
  | 'bytes'
  | 'bool'
  | 'double'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'uint64';

export type FieldLabel = 'required' | 'repeated' | 'map';

/**
 * Number, type and label of a field. The type is a scalar, or the name of a message or enum in the
 * same schema. A field without a label is optional. A `map` has string keys, and the type describes
 * its values.
 */
export type FieldLine = readonly [no: number, type: string, label?: FieldLabel];

export type MessageTables = {
  readonly [message: string]: { readonly [field: string]: FieldLine };
};
export type EnumTables = { readonly [name: string]: { readonly [value: string]: number } };

export interface WireTables {
  readonly messages: MessageTables;
  readonly enums: EnumTables;
}

/**
 * A message in its JSON form, with `bytes` in base64: the result of both readers and the input of
 * both writers.
 */
export type WireObject = { readonly [field: string]: unknown };

/** What a reader does with a field that the message's table lacks. */
export type UnknownFields = 'skip' | 'refuse';

export interface EnumType {
  readonly numbers: ReadonlyMap<string, number>;
  readonly names: ReadonlyMap<number, string>;
}

export type FieldType =
  | { readonly kind: 'scalar'; readonly of: ScalarType }
  | { readonly kind: 'enum'; readonly of: EnumType }
  | { readonly kind: 'message'; readonly of: MessageType };

export interface Field {
  readonly name: string;
  readonly no: number;
  readonly label: FieldLabel | 'optional';
  readonly type: FieldType;
}

export interface MessageType {
  readonly name: string;
  readonly byName: ReadonlyMap<string, Field>;
  /** Fields sorted by number, which is the order in which they are encoded. */
  readonly fields: readonly Field[];
  readonly required: readonly Field[];
}
