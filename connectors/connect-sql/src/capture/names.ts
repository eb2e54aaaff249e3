/** Names of a database as names of topics, schemas and fields. */
import type { CaptureOptions } from './options.js';

const MAX_TOPIC_LENGTH = 249;

export function topicName(options: CaptureOptions, ...parts: readonly string[]): string {
  return parts
    .join(options['topic.delimiter'])
    .replaceAll(/[^\w.-]/g, '_')
    .slice(0, MAX_TOPIC_LENGTH);
}

export function schemaName(options: CaptureOptions, name: string): string {
  const mode = options['schema.name.adjustment.mode'];
  return mode === 'none'
    ? name
    : name
        .split('.')
        .map((part) => adjusted(part, mode))
        .join('.');
}

export function fieldName(options: CaptureOptions, name: string): string {
  const mode = options['field.name.adjustment.mode'];
  return mode === 'none' ? name : adjusted(name, mode);
}

function adjusted(name: string, mode: string): string {
  if (mode === 'avro') return name.replace(/^\d/, '_$&').replaceAll(/\W/g, '_');
  return name.replaceAll(/^\d|[\W_]/g, (letter) => {
    const hex = letter.charCodeAt(0).toString(16);
    return `_u${hex.length <= 2 ? '00' : ''}${hex}`;
  });
}
