import type { ProtoFile } from '../proto-file.js';
import type { TypeTable } from '../type-table.js';
import { compareMessages, compareTypes } from './compare-messages.js';
import { DiffContext, type DiffScope, type ProtoDifference } from './diff-context.js';

/** A file with the types of its scope. */
export interface ComparedFile {
  readonly file: ProtoFile;
  readonly table: TypeTable;
}

/** All changes from `original` (the writer's file) to `update` (the reader's file), including compatible ones. The rules of Confluent 8.2. */
export function protoDifferences(original: ComparedFile, update: ComparedFile): ProtoDifference[] {
  const context = new DiffContext(original.table, update.table, compareMessages);
  const scope: DiffScope = { path: [], original: original.file.packageName ?? '', update: update.file.packageName ?? '' };
  if (original.file.packageName !== update.file.packageName) context.add('PACKAGE_CHANGED', scope);
  compareTypes(context, scope, original.file.types, update.file.types);
  return context.differences();
}
