/** Reads the JSON files that Kafka's tools take. Errors name the file and the wrong member. */
import type { TopicPartition } from '@millrace/admin';
import { jsonText, parseJsonFile } from '@millrace/text';
import { ToolError } from '../../cli/tool.js';

type JsonObject = Readonly<Record<string, unknown>>;

/** A file with the only version that there is, 1. */
export function parseJson(file: string, text: string): JsonObject {
  const object = objectOf(file, 'the document', parseJsonFile(text, file));
  if (object['version'] !== undefined && object['version'] !== 1)
    throw new ToolError(`${file}: version is ${jsonText(object['version'])}: expected 1`);
  return object;
}

export function jsonList(file: string, object: JsonObject, name: string): JsonObject[] {
  const list = object[name];
  if (!Array.isArray(list)) throw new ToolError(`${file}: ${name} is ${shown(list)}: expected a list`);
  return list.map((item, index) => objectOf(file, `${name}[${index}]`, item));
}

export function partitionOf(file: string, object: JsonObject): TopicPartition {
  const { topic, partition } = object;
  if (typeof topic !== 'string' || topic === '') throw new ToolError(`${file}: topic is ${shown(topic)}: expected the name of a topic`);
  if (!isId(partition)) throw new ToolError(`${file}: partition of topic ${topic} is ${shown(partition)}: expected a whole number`);
  return { topic, partition };
}

export function isId(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function shown(value: unknown): string {
  return value === undefined ? 'missing' : jsonText(value);
}

function objectOf(file: string, what: string, value: unknown): JsonObject {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ToolError(`${file}: ${what} is ${shown(value)}: expected an object`);
  return value as JsonObject;
}
