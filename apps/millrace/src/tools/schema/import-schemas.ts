/** `millrace schema import`: prints what the registry lacks of an export, and then writes it. So a second import catches up. */
import { isDeepStrictEqual } from 'node:util';
import { RegistryError } from '@millrace/serde/registry';
import { oneLine } from '../../cli/one-line.js';
import { printable } from '../../cli/printable.js';
import { progressPace, shareText } from '../../cli/progress.js';
import { ToolError } from '../../cli/tool.js';
import { changeLine } from '../apply/change-line.js';
import type { Change } from '../apply/section.js';
import { configChange, modeChange, wantedSettings } from './import-settings.js';
import { ImportTarget } from './import-target.js';
import { planVersions } from './import-versions.js';
import {
  ALL_CONTEXTS,
  allSubjects,
  contextScopeOf,
  qualifiedByUrl,
  scopeName,
  settingsOf,
  versionsOf,
  type CopiedVersion,
  type ScopeSettings,
} from './registry-contents.js';
import { argument, type SchemaCall } from './schema-call.js';
import { readExport } from './transfer-schemas.js';

interface Step {
  readonly change: Change;
  readonly run: () => Promise<void>;
}

interface Plan {
  readonly steps: readonly Step[];
  readonly conflicts: readonly string[];
  readonly target: ImportTarget;
}

export async function importSchemas(call: SchemaCall): Promise<number> {
  const { client, flags, io } = call;
  const file = readExport(call, argument(call, 0, 'file'));
  // The plan compares these names with the registry's, which include the context of the URL.
  const versions = file.versions.map((one) => ({ ...one, subject: qualifiedByUrl(client, one.subject) }));
  const settings = file.settings.map((one) => ({ ...one, scope: qualifiedByUrl(client, one.scope) }));
  const plan = await planImport(call, versions, settings);
  for (const { change } of plan.steps) io.out(changeLine(change, io));
  const [conflict, ...more] = plan.conflicts;
  for (const one of more) io.err(printable(`${one}.`));
  if (conflict !== undefined)
    throw new ToolError(
      `${conflict}. Nothing was imported. If no record needs the registry's version, ` +
        'remove it with `schema delete --version`, and again with --permanent. Otherwise import into an empty registry.',
    );
  if (flags.dryRun) {
    const count = plan.steps.length;
    io.out(count === 0 ? 'No changes.' : `The plan has ${count} ${count === 1 ? 'change' : 'changes'}. Nothing was changed.`);
    return 0;
  }
  await carryOut(call, plan);
  io.out(`${versions.length} schemas of ${new Set(versions.map(({ subject }) => subject)).size} subjects imported`);
  return 0;
}

async function planImport(call: SchemaCall, versions: readonly CopiedVersion[], settings: readonly ScopeSettings[]): Promise<Plan> {
  const { client, flags, io } = call;
  const subjects = new Set(versions.map(({ subject }) => subject));
  const existing = await allSubjects(client);
  const present = await versionsOf(
    call,
    existing.filter((subject) => subjects.has(subject)),
  );
  const { settings: current } = await settingsOf(call, [...subjects, ...settings.map(({ scope }) => scope)], present);
  const others = existing.filter((subject) => !subjects.has(subject));
  const { replaced, writes, conflicts } = await planVersions(call, versions, present, existing.length === 0);
  const wanted = wantedSettings(call, settings, current, others).map((one) => ({ one, old: current.get(one.scope)! }));
  const inFile = new Set(settings.map(({ scope }) => scope));
  for (const { scope, config, mode } of settings.length === 0 ? [] : current.values())
    if (!inFile.has(scope) && scope !== ALL_CONTEXTS && !existing.includes(scope) && (config ?? mode) !== undefined)
      io.err(`Warning: the settings of ${scopeName(scope)} are not in the file, and stay.`);

  const target = new ImportTarget(client, current, flags.replaceSettings === true && settings.length > 0 && others.length === 0);
  const steps: Step[] = [];
  const add = (change: Change, run: Step['run']): void => void steps.push({ change, run });
  for (const subject of replaced) {
    const dataLoss = 'the file replaces them, so their records may become unreadable';
    add({ action: 'delete', resource: `soft-deleted versions of ${subject}`, dataLoss }, async () => {
      await target.clear(subject);
      io.err(`Warning: the file replaces the soft-deleted versions of ${subject}.`);
    });
  }
  for (const { one, old } of wanted) {
    if (isDeepStrictEqual(one.config, old.config)) continue;
    add(configChange(one, old), () => target.configure(one).catch(warning(call, `the config of ${scopeName(one.scope)} is not copied`)));
  }
  for (const { version, change } of writes) add(change, () => target.write(version));
  for (const { scope, maxId = 0 } of settings) {
    if (maxId <= (current.get(scope)?.maxId ?? 0) || versions.some(({ subject, id }) => id >= maxId && contextScopeOf(subject) === scope))
      continue;
    add({ action: 'update', resource: `IDs of ${scopeName(scope)}`, detail: `reserved up to ${maxId}` }, () =>
      target.useUp(scope, maxId).catch(warning(call, `${scopeName(scope)} may assign IDs up to ${maxId} again`)),
    );
  }
  for (const { one, old } of wanted.toReversed()) {
    if (one.mode === old.mode) continue;
    add(modeChange(one, old), () => target.setMode(one).catch(warning(call, `the mode of ${scopeName(one.scope)} is not copied`)));
  }
  return { steps, conflicts, target };
}

/** An interrupt lets the running step end, because a version that is written and then deleted must not stay live. */
async function carryOut({ io }: SchemaCall, { steps, target }: Plan): Promise<void> {
  const interrupt = new AbortController();
  const stopListening = io.onInterrupt(() => interrupt.abort());
  const isDue = progressPace(io);
  try {
    for (const [index, { change, run }] of steps.entries()) {
      if (interrupt.signal.aborted) throw new ToolError(`Interrupted after ${index} of ${steps.length} changes. Import again to continue.`);
      if (isDue()) io.progress(`Importing ${change.resource}: ${shareText(index, steps.length, 'changes')}`);
      await run();
    }
  } finally {
    await target.restoreModes().finally(stopListening);
  }
}

/** An account that may import schemas may lack the permission for the rest. */
function warning({ io }: SchemaCall, consequence: string): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof RegistryError) || error.isUnavailable) throw error;
    io.err(`Warning: ${consequence}: ${oneLine(error)}`);
  };
}
