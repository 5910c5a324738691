import { invariant } from '../../../common/model/result.ts';
import { createCodecs } from '../../../common/schema/mesos/proto/codec.ts';

/**
 * The parts of protobuf's descriptors that are needed to generate the wire tables.
 * Source: protobuf `google/protobuf/descriptor.proto`.
 */

export interface FieldDescriptor {
  readonly name: string;
  readonly number: number;
  readonly label: number;
  readonly type: number;
  readonly type_name?: string;
}

export interface EnumDescriptor {
  readonly name: string;
  readonly value: readonly { readonly name: string; readonly number: number }[];
}

export interface MessageDescriptor {
  readonly name: string;
  readonly field?: readonly FieldDescriptor[];
  readonly nested_type?: readonly MessageDescriptor[];
  readonly enum_type?: readonly EnumDescriptor[];
  readonly options?: { readonly map_entry?: boolean };
}

export interface FileDescriptor {
  readonly name: string;
  readonly package: string;
  readonly message_type?: readonly MessageDescriptor[];
  readonly enum_type?: readonly EnumDescriptor[];
}

const codecs = createCodecs({
  messages: {
    FileDescriptorSet: { file: [1, 'FileDescriptor', 'repeated'] },
    FileDescriptor: {
      name: [1, 'string', 'required'],
      package: [2, 'string', 'required'],
      message_type: [4, 'MessageDescriptor', 'repeated'],
      enum_type: [5, 'EnumDescriptor', 'repeated'],
    },
    MessageDescriptor: {
      name: [1, 'string', 'required'],
      field: [2, 'FieldDescriptor', 'repeated'],
      nested_type: [3, 'MessageDescriptor', 'repeated'],
      enum_type: [4, 'EnumDescriptor', 'repeated'],
      options: [7, 'MessageOptions'],
    },
    MessageOptions: { map_entry: [7, 'bool'] },
    FieldDescriptor: {
      name: [1, 'string', 'required'],
      number: [3, 'int32', 'required'],
      label: [4, 'int32', 'required'],
      type: [5, 'int32', 'required'],
      type_name: [6, 'string'],
    },
    EnumDescriptor: {
      name: [1, 'string', 'required'],
      value: [2, 'EnumValueDescriptor', 'repeated'],
    },
    EnumValueDescriptor: { name: [1, 'string', 'required'], number: [2, 'int32', 'required'] },
  },
  enums: {},
});

export function readDescriptors(bytes: Uint8Array): readonly FileDescriptor[] {
  const read = codecs('FileDescriptorSet').fromProto(bytes);
  invariant(read.ok, 'the committed descriptors can be read');
  return read.value['file'] as readonly FileDescriptor[];
}
