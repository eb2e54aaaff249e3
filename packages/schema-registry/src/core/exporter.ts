/** Exporters, which copy schemas to another registry, and the decisions that change them. */
import { deletionRecord, deletionsOf } from './exporter-deletions.js';
import { hasControlCharacters } from './qualified-subject.js';
import {
  exporterExists,
  exporterNotFound,
  exporterNotPaused,
  invalidExporterConfig,
  invalidExporterName,
  invalidExporterSubjects,
  tooManyExporters,
} from './registry-error.js';
import type { Registry } from './registry.js';
import type { Decision, RegistryRecord } from './registry-record.js';

/**
 * How source contexts map to the destination: AUTO and CUSTOM put a generated or given context in front, NONE keeps the context,
 * DEFAULT uses the default context.
 */
export type ContextType = 'AUTO' | 'CUSTOM' | 'NONE' | 'DEFAULT';
export const contextTypes: readonly ContextType[] = ['AUTO', 'CUSTOM', 'NONE', 'DEFAULT'];

export type ExporterState = 'STARTING' | 'RUNNING' | 'PAUSED';

export interface Exporter {
  readonly contextType: ContextType;
  /** Put in front of source contexts, for example `.orders`. Absent for NONE and DEFAULT. */
  readonly context?: string;
  /** Names, or prefixes that end with `*`. `:*:` in front selects all contexts. */
  readonly subjects: readonly string[];
  /** `${subject}` stands for the name without its context. */
  readonly subjectRenameFormat?: string;
  readonly kekRenameFormat?: string;
  /** URL and credentials of the destination. Secrets are encrypted. */
  readonly config: Readonly<Record<string, string>>;
}

export interface ExporterStatus {
  readonly state: ExporterState;
  /** Everything before this offset of the log is copied; -1 if nothing is. */
  readonly offset: number;
  /** When the exporter reached the offset. */
  readonly tsMs: number;
  /** The last failure. */
  readonly trace?: string;
}

/** Undefined members stay unchanged. */
export type ExporterChange = { readonly [Member in keyof Exporter]?: Exporter[Member] };

export const URL_PROPERTY = 'schema.registry.url';
const MAX_EXPORTERS = 100;
const initialStatus: ExporterStatus = { state: 'STARTING', offset: -1, tsMs: 0 };

/** @throws RegistryError 40950, 40951, 40952, 40960, 40964 */
export function createExporter({ state }: Registry, name: string, exporter: Exporter): Decision<string> {
  if (!/^[\w.-]{1,256}$/.test(name)) throw invalidExporterName(name);
  checkExporter(exporter);
  if (state.exporters.has(name)) throw exporterExists(name);
  if (state.exporters.size >= MAX_EXPORTERS) throw tooManyExporters(MAX_EXPORTERS);
  return { records: [{ keytype: 'MILLRACE_EXPORTER', name, value: exporter }, statusRecord(name, initialStatus)], response: name };
}

/** @throws RegistryError 40450, 40951, 40952, 40963 */
export function replaceExporter(registry: Registry, name: string, exporter: Exporter): Decision<string> {
  exporterNamed(registry, name);
  checkExporter(exporter);
  if (exporterStatus(registry, name).state !== 'PAUSED') throw exporterNotPaused(name);
  return { records: [{ keytype: 'MILLRACE_EXPORTER', name, value: exporter }], response: name };
}

/** Copies at the destination stay. @throws RegistryError 40450 */
export function deleteExporter(registry: Registry, name: string): Decision<string> {
  exporterNamed(registry, name);
  return {
    records: [
      { keytype: 'MILLRACE_EXPORTER', name, value: null },
      { keytype: 'MILLRACE_EXPORTER_STATUS', name, value: null },
      ...deletionsOf(registry.state, name).map((deletion) => deletionRecord(deletion, null)),
    ],
    response: name,
  };
}

/** @throws RegistryError 40450 */
export function pauseExporter(registry: Registry, name: string): Decision<string> {
  return statusDecision(registry, name, (status) => (status.state === 'PAUSED' ? status : { ...status, state: 'PAUSED' }));
}

/** Continues at the last offset and clears the last failure. @throws RegistryError 40450 */
export function resumeExporter(registry: Registry, name: string): Decision<string> {
  return statusDecision(registry, name, (status) =>
    status.state === 'PAUSED' ? { state: status.offset < 0 ? 'STARTING' : 'RUNNING', offset: status.offset, tsMs: status.tsMs } : status,
  );
}

/** Makes the exporter copy everything again when it is resumed. @throws RegistryError 40450, 40963 */
export function resetExporter(registry: Registry, name: string): Decision<string> {
  exporterNamed(registry, name);
  if (exporterStatus(registry, name).state !== 'PAUSED') throw exporterNotPaused(name);
  return statusDecision(registry, name, () => ({ ...initialStatus, state: 'PAUSED' }));
}

/** Records the progress of a running exporter. An exporter that was paused or deleted meanwhile stays so. */
export function updateExporterProgress(registry: Registry, name: string, status: ExporterStatus): Decision<null> {
  if (!registry.state.exporters.has(name) || exporterStatus(registry, name).state === 'PAUSED') return { records: [], response: null };
  return { records: [statusRecord(name, status)], response: null };
}

/** @throws RegistryError 40450 */
export function exporterNamed({ state }: Registry, name: string): Exporter {
  const exporter = state.exporters.get(name);
  if (exporter === undefined) throw exporterNotFound(name);
  return exporter;
}

export function exporterStatus({ state }: Registry, name: string): ExporterStatus {
  return state.exporterStatuses.get(name) ?? initialStatus;
}

function statusDecision(registry: Registry, name: string, change: (status: ExporterStatus) => ExporterStatus): Decision<string> {
  exporterNamed(registry, name);
  const old = exporterStatus(registry, name);
  const status = change(old);
  return { records: status === old ? [] : [statusRecord(name, status)], response: name };
}

function statusRecord(name: string, value: ExporterStatus): RegistryRecord {
  return { keytype: 'MILLRACE_EXPORTER_STATUS', name, value };
}

function checkExporter({ contextType, context, subjects, subjectRenameFormat, kekRenameFormat, config }: Exporter): void {
  const urls = config[URL_PROPERTY] ?? '';
  if (urls === '') throw invalidExporterConfig(`${URL_PROPERTY} is missing`);
  for (const url of urls.split(',')) checkUrl(url.trim());
  if (contextType === 'CUSTOM' && (context === undefined || context === '.' || context === ''))
    throw invalidExporterConfig('contextType CUSTOM needs a context');
  if (subjects.length === 0) throw invalidExporterSubjects('at least one is required');
  for (const subject of subjects) {
    if (subject === '' || hasControlCharacters(subject)) throw invalidExporterSubjects(`'${subject}' is not a valid subject`);
    if (subject.replace(/^:\*:/, '').slice(0, -1).includes('*'))
      throw invalidExporterSubjects(`'${subject}' may have a star only at its end`);
  }
  if (subjectRenameFormat?.trim() === '' || kekRenameFormat?.trim() === '')
    throw invalidExporterConfig('subjectRenameFormat and kekRenameFormat must not be empty');
}

function checkUrl(text: string): void {
  const match = /^https?:\/\/([^/?#]+)(?:\/[^?#]*)?$/.exec(text);
  if (match === null || /\s/.test(text)) throw invalidExporterConfig(`${URL_PROPERTY}: '${text}' must have the form http://host:port`);
  if (match[1]?.includes('@') === true)
    throw invalidExporterConfig(`${URL_PROPERTY} must not contain a password: use basic.auth.user.info`);
}
