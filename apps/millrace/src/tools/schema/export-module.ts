/** `millrace schema export <module>`: the JSON Schema that a serializer registers for a schema of zod, Valibot or ArkType. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { StandardSchema } from '@millrace/serde';
import { convertedSchema, isStandardSchema, plannedSchema, type ConvertedSchema } from '@millrace/serde/internal';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { writeOut, type SchemaCall } from './schema-call.js';

export async function exportModule(call: SchemaCall, path: string): Promise<number> {
  const { flags, io } = call;
  if (flags.part !== undefined && flags.subject === undefined) throw new ToolError('Option --part needs --subject.');
  const schema = chosenExport(await loaded(call, path), path, flags.name);
  let converted: ConvertedSchema;
  try {
    converted = convertedSchema(schema, flags.draft, flags.writes);
  } catch (error) {
    throw new ToolError(`${path}: ${oneLine(error).replace(/^schema: |, or set useLatestVersion/g, '')}`);
  }
  const text = flags.subject === undefined ? converted.text : await textInSubject(call, flags.subject, converted, path);
  if (flags.subject === undefined && converted.closed(text) !== text)
    io.err(
      'Warning: the schema has an open object, to which no later version can add a property. With --subject, it is closed if the subject allows that.',
    );
  writeOut(call, `${JSON.stringify(JSON.parse(text), null, 2)}\n`);
  if (flags.out !== undefined) io.out(`Schema written to ${flags.out}`);
  return 0;
}

async function textInSubject(
  { client, flags, io }: SchemaCall,
  subject: string,
  converted: ConvertedSchema,
  path: string,
): Promise<string> {
  if (flags.part === undefined && !/-(?:key|value)$/.test(subject))
    throw new ToolError(`The name of subject ${subject} ends in neither -key nor -value. Give --part key or --part value.`);
  const planned = await plannedSchema(client, subject, converted, (message) => io.err(`Warning: ${message}`), flags.part);
  if ('text' in planned) return planned.text;
  throw new ToolError(`${path}: the schema is not compatible with subject ${subject}: ${planned.reasons.join('; ')}`);
}

async function loaded({ io }: SchemaCall, path: string): Promise<Readonly<Record<string, unknown>>> {
  if (!io.exists(path)) throw new ToolError(`${path}: no such file or directory`);
  try {
    return (await import(pathToFileURL(resolve(path)).href)) as Record<string, unknown>;
  } catch (error) {
    const advice = /\.[cm]?ts$/.test(path) ? ' If Node.js cannot run this TypeScript file, give the compiled one.' : '';
    throw new ToolError(`${path}: cannot load the module: ${oneLine(error)}${advice}`);
  }
}

function chosenExport(module: Readonly<Record<string, unknown>>, path: string, name: string | undefined): StandardSchema {
  // Node.js finds only some names of a CommonJS module, and has all of them in the default export.
  const { default: main } = module;
  const all = { ...(typeof main === 'object' && !isStandardSchema(main) && main), ...module };
  const schemas = Object.entries(all).filter((entry): entry is [string, StandardSchema] => isStandardSchema(entry[1]));
  if (schemas.length === 0) throw new ToolError(`${path}: expected an exported schema of zod, Valibot or ArkType, but found none`);
  const found = new Set(schemas.filter(([one]) => name === undefined || one === name).map(([, schema]) => schema));
  if (found.size === 1) return [...found][0]!;
  throw new ToolError(`${path}: choose a schema with --name. The module exports ${schemas.map(([one]) => one).join(', ')}`);
}
