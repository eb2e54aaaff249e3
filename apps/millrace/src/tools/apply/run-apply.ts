/** Connects, prints the plan for a cluster file, and carries it out. */
import { setTimeout } from 'node:timers/promises';
import { parseJaasConfig } from '@millrace/config';
import { SchemaRegistryClient } from '@millrace/serde/registry';
import { withAdmin } from '../../cli/cluster.js';
import { type CommonOptions, propertiesFile } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { printable } from '../../cli/printable.js';
import { oneLine } from '../../cli/one-line.js';
import { passwordCheck } from '../node-access.js';
import { registryHttp } from '../schema/registry-http.js';
import { chosenRegistry } from '../../cli/profiles.js';
import { ToolError } from '../../cli/tool.js';
import { changeLine } from './change-line.js';
import { type ClusterFile, exportCluster, planFile, readClusterFile } from './cluster-file.js';
import { Races } from './races.js';
import { type Change, isRace, type Plan, type Step, type Target } from './section.js';
import { FileErrors } from './yaml-field.js';

export interface ApplyFlags extends CommonOptions {
  file?: string;
  dryRun?: true;
  check?: true;
  detailedExitCode?: true;
  prune?: true;
  allowLockout?: true;
  dev?: true;
  export?: true;
  schemaRegistry?: string;
  httpConfig?: string;
}

const MAX_NAMED = 10;
/** About half a minute in all. */
const settleDelaysMs = [0, 50, 200, 500, 1000, 2000, 4000, 8000, 15_000];

export async function runApply(flags: ApplyFlags, io: ToolIo): Promise<number> {
  if (flags.export) return runExport(flags, io);
  if (flags.file === undefined) throw new ToolError('Missing required argument: --file or --export');
  if (flags.detailedExitCode && !flags.check) throw new ToolError('--detailed-exit-code needs --check');
  let hasPlan = false;
  try {
    const file = await readClusterFile(flags.file, io);
    return await withTarget(flags, io, async (target) => {
      const plan = await checkedPlan(file, target);
      hasPlan = true;
      return applyPlan(plan, file, flags, target);
    });
  } catch (error) {
    const isOfFile = error instanceof FileErrors;
    const errors = isOfFile ? error.lines.toSorted(new Intl.Collator('en', { numeric: true }).compare) : [oneLine(error)];
    // Standard output has exactly one JSON document.
    if (flags.json && !hasPlan) printJson(io, { errors });
    if (!isOfFile) throw error;
    for (const line of errors) io.err(printable(line));
    throw new ToolError('Nothing was changed.');
  }
}

async function runExport(flags: ApplyFlags, io: ToolIo): Promise<number> {
  const { file } = flags;
  if (file !== undefined && io.exists(file)) throw new ToolError(`${file} exists already. Delete it, or export to another file`);
  const text = await withTarget(flags, io, exportCluster);
  if (file === undefined) io.write(text);
  else io.writeText(file, text);
  return 0;
}

async function withTarget<T>(flags: ApplyFlags, io: ToolIo, use: (target: Target) => Promise<T>): Promise<T> {
  const properties = propertiesFile(io, flags.commandConfig);
  const usesSasl = /^SASL_/i.test(properties['security.protocol'] ?? '');
  const jaas = usesSasl ? properties['sasl.jaas.config'] : undefined;
  const urls = chosenRegistry(flags, flags.schemaRegistry ?? io.environment['SCHEMA_REGISTRY_URL']);
  const token = io.environment['SCHEMA_REGISTRY_TOKEN'];
  const http = await registryHttp(io, urls ?? '', flags);
  const { Lockouts } = await import('@millrace/doctor/lockouts');
  let lockouts = flags.allowLockout ? Promise.resolve(new Lockouts([])) : null;
  return withAdmin(flags, io, (admin) =>
    use({
      admin,
      registry: urls ? new SchemaRegistryClient({ urls, ...(token && { auth: { token } }), ...http }) : null,
      io,
      prunes: flags.prune === true,
      isDevelopment: flags.dev === true,
      ownUser: (jaas && parseJaasConfig(jaas).options.get('username')) ?? null,
      acceptsPassword: passwordCheck(flags, io),
      lockouts: () => (lockouts ??= Lockouts.of(admin)),
    }),
  );
}

async function checkedPlan(file: ClusterFile, target: Target): Promise<Plan> {
  // A failed connection or authentication is not a mistake in a line of the file.
  await target.admin.describeCluster();
  const races = new Races();
  for (;;) {
    const plan = await planFile(file, target);
    if (plan.errors.length === 0) return plan;
    const isOutdated = plan.races.length === plan.errors.length;
    if (!isOutdated || !(await races.mayPlanAgain(plan.races[0]!))) throw new FileErrors(plan.errors);
  }
}

async function applyPlan(plan: Plan, file: ClusterFile, flags: ApplyFlags, target: Target): Promise<number> {
  const { io } = target;
  const changes = changesOf(plan);
  const notes = [...new Set(plan.notes)];
  if (flags.json) printJson(io, { changes, kept: plan.kept, notes });
  const say = (line: string): void => (flags.json ? undefined : io.out(line));
  for (const change of changes) say(changeLine(change, io));
  for (const note of notes) say(printable(note));
  if (plan.kept.length > 0) say(printable(`Not in the file, and kept without --prune: ${named(plan.kept)}.`));
  const isDry = flags.dryRun === true || flags.check === true;
  // Standard output has its one JSON document already.
  const report = (line: string): void => (flags.json ? io.err(line) : io.out(line));
  const total = isDry ? changes.length : await carryOut(plan, file, target, report);
  const count = `${total} ${total === 1 ? 'change' : 'changes'}`;
  say(total === 0 ? 'No changes.' : isDry ? `The plan has ${count}. Nothing was changed.` : `Applied ${count}.`);
  if (!flags.check || changes.length === 0) return 0;
  return flags.detailedExitCode ? 2 : 1;
}

/** Returns the number of changes that were applied. */
async function carryOut(first: Plan, file: ClusterFile, target: Target, report: (line: string) => void): Promise<number> {
  const races = new Races();
  const done: Step[] = [];
  let steps = [...first.steps];
  while (steps.length > 0) {
    const step = steps[0]!;
    const what = named([...new Set(step.changes.map(({ resource }) => resource))]) || 'Setting a password';
    try {
      await step.run();
      done.push(step);
      steps.shift();
    } catch (error) {
      const applied = changesOf({ steps: done }).length;
      const state = `${applied} of ${applied + changesOf({ steps }).length} changes were applied. Run the command again to continue.`;
      const stop = (cause: unknown): never => {
        throw new ToolError(`${what}: ${oneLine(cause).replace(/\.$/, '')}. ${state}`, cause instanceof ToolError ? cause.exitCode : 1);
      };
      if (step.phase !== 'write' || !isRace(error) || !(await races.mayPlanAgain(what))) stop(error);
      steps = await planAgain(first, file, target).catch(stop);
      report(printable(`Another client has just changed ${what}. The new plan:`));
      for (const change of changesOf({ steps })) report(changeLine(change, target.io));
    }
  }
  const applied = changesOf({ steps: done }).length;
  // With a new password of its own, the tool cannot open another connection.
  if (applied > 0 && done.every(({ phase }) => phase !== 'login')) await settle(file, target);
  return applied;
}

/** With --prune, a new plan would also delete what the other client has just created. */
async function planAgain(first: Plan, file: ClusterFile, target: Target): Promise<Step[]> {
  const deletionsOf = (plan: Plan): string[] => changesOf(plan).flatMap(({ action, resource }) => (action === 'delete' ? [resource] : []));
  const plan = await checkedPlan(file, target);
  const announced = new Set(deletionsOf(first));
  const added = deletionsOf(plan).filter((resource) => !announced.has(resource));
  if (added.length > 0) throw new Error(`another client has changed the cluster, and a new plan would also delete ${named(added)}`);
  return plan.steps;
}

async function settle(file: ClusterFile, target: Target): Promise<void> {
  // Brokers learn of a change after the controller has confirmed it, and the next command of a script relies on it.
  let pending: string[] = [];
  for (const delayMs of settleDelaysMs) {
    await setTimeout(delayMs);
    const again = await planFile(file, target);
    pending = [...again.errors, ...changesOf(again).map(({ resource }) => resource)];
    if (pending.length === 0) return;
  }
  throw new ToolError(`The changes were accepted, but the cluster still differs from the file: ${named(pending)}`);
}

function changesOf({ steps }: Pick<Plan, 'steps'>): Change[] {
  return steps.flatMap(({ changes }) => changes);
}

function named(names: readonly string[]): string {
  return names.slice(0, MAX_NAMED).join(', ') + (names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '');
}
