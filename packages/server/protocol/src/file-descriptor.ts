// Describes a .proto file as protoc does, for gRPC reflection. The descriptors of protobufjs and proto-loader rename fields, merge the
// files of a package, turn `optional` fields into oneofs, and misname the entries of a map, which strict clients reject.
import { readFileSync } from "node:fs";
import protobuf from "protobufjs";
import descriptors from "protobufjs/ext/descriptor/index.js";

/**
 * The encoded FileDescriptorProto of a proto3 file that imports no other.
 * @param name the path by which other files would import it
 */
export function encodeFileDescriptor({ name, path }: { readonly name: string; readonly path: string }): Uint8Array {
  const { root, package: packageName = "" } = protobuf.parse(readFileSync(path, "utf8"), { keepCase: true });
  const { nestedArray } = root.resolveAll().lookup(packageName) as protobuf.Namespace;
  const file = descriptors.FileDescriptorProto.fromObject({
    name,
    package: packageName,
    syntax: "proto3",
    messageType: nestedArray.filter((nested) => nested instanceof protobuf.Type).map(describeMessage),
    enumType: nestedArray.filter((nested) => nested instanceof protobuf.Enum).map(describeEnum),
    service: nestedArray.filter((nested) => nested instanceof protobuf.Service).map(describeService),
  });
  return descriptors.FileDescriptorProto.encode(file).finish();
}

function describeMessage({ name, fieldsArray, oneofsArray, nestedArray, reserved = [] }: protobuf.Type): object {
  // Each `optional` field has a synthetic oneof, and those must follow the declared ones.
  const isSynthetic = ({ fieldsArray: [field] }: protobuf.OneOf): number => Number(isOptional(field));
  const oneofs = oneofsArray.toSorted((a, b) => isSynthetic(a) - isSynthetic(b));
  return {
    name,
    field: fieldsArray.map((field) => ({
      ...describeField(field.name, field.id, field),
      ...(field.repeated && { label: "LABEL_REPEATED" }),
      ...(field.map && {
        label: "LABEL_REPEATED",
        type: "TYPE_MESSAGE",
        typeName: `${field.parent?.fullName}.${entryNameOf(field)}`,
      }),
      ...(field.partOf !== null && { oneofIndex: oneofs.indexOf(field.partOf) }),
      ...(isOptional(field) && { proto3Optional: true }),
    })),
    oneofDecl: oneofs.map((oneof) => ({ name: oneof.name })),
    nestedType: [
      ...nestedArray.filter((nested) => nested instanceof protobuf.Type).map(describeMessage),
      ...fieldsArray.flatMap((field: unknown) => (field instanceof protobuf.MapField ? [describeMapEntry(field)] : [])),
    ],
    enumType: nestedArray.filter((nested) => nested instanceof protobuf.Enum).map(describeEnum),
    // A descriptor's range excludes its end.
    reservedRange: reserved.filter(Array.isArray).map(([start, last]) => ({ start, end: last + 1 })),
  };
}

function describeField(name: string, number: number, field: Pick<protobuf.Field, "type" | "resolvedType">): object {
  const { type, resolvedType } = field;
  const kind = resolvedType === null ? type : resolvedType instanceof protobuf.Enum ? "enum" : "message";
  return {
    name,
    number,
    jsonName: camelCase(name),
    label: "LABEL_OPTIONAL",
    type: `TYPE_${kind.toUpperCase()}`,
    typeName: resolvedType?.fullName,
  };
}

function describeMapEntry(field: protobuf.MapField): object {
  const key = describeField("key", 1, { type: field.keyType, resolvedType: null });
  return { name: entryNameOf(field), field: [key, describeField("value", 2, field)], options: { mapEntry: true } };
}

function describeEnum({ name, values }: protobuf.Enum): object {
  return { name, value: Object.entries(values).map(([valueName, number]) => ({ name: valueName, number })) };
}

function describeService({ name, methodsArray }: protobuf.Service): object {
  const method = methodsArray.map((rpc) => ({
    name: rpc.name,
    inputType: rpc.resolvedRequestType?.fullName,
    outputType: rpc.resolvedResponseType?.fullName,
    clientStreaming: rpc.requestStream,
    serverStreaming: rpc.responseStream,
  }));
  return { name, method };
}

function isOptional(field: protobuf.Field | undefined): boolean {
  return field?.options?.proto3_optional === true;
}

function entryNameOf({ name }: { readonly name: string }): string {
  return camelCase(`_${name}_entry`);
}

function camelCase(name: string): string {
  return name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
}
