/** What `kafka-features` does. The tool loads it only to run an action, so that its help needs no records of the metadata. */
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import { KafkaError } from '@millrace/protocol/internal';
import { bootstrapLevel, METADATA_VERSION_FEATURE, metadataVersionName } from '@millrace/metadata';
import type { CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { cell, printJson } from '../cli/output.js';
import { oneLine } from '../cli/one-line.js';
import { otherFeatures, releaseLevel } from './storage/feature-levels.js';
import { ToolError } from '../cli/tool.js';

export type ChangeName = 'upgrade' | 'downgrade' | 'disable';

export interface ChangeOptions extends CommonOptions {
  metadata?: string;
  releaseVersion?: string;
  feature?: string[];
  unsafe?: true;
  dryRun?: true;
}

export interface DescribeOptions extends CommonOptions {
  nodeId?: number;
}

export async function describeFeatures({ nodeId, json }: DescribeOptions, admin: Admin, io: ToolIo): Promise<void> {
  const { supported, finalized, finalizedEpoch } = await admin.describeFeatures(nodeId);
  const features = [...supported]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { min, max }]) => ({ name, min, max, level: finalized.get(name)?.max ?? 0 }));
  if (json) return printJson(io, { epoch: finalizedEpoch < 0 ? null : finalizedEpoch, features });
  for (const { name, min, max, level } of features) {
    io.out(
      [
        `Feature: ${cell(name, 40)}`,
        `SupportedMinVersion: ${cell(levelText(name, min), 15)}`,
        `SupportedMaxVersion: ${cell(levelText(name, max), 15)}`,
        `FinalizedVersionLevel: ${cell(levelText(name, level), 15)}`,
        `Epoch: ${finalizedEpoch < 0 ? '-' : finalizedEpoch}`,
      ].join('  '),
    );
  }
}

function levelText(feature: string, level: number): string {
  return feature === METADATA_VERSION_FEATURE ? (metadataVersionName(level) ?? `UNKNOWN ${level}`) : String(level);
}

/** The new levels by feature, sorted by name. */
export function newLevels(name: ChangeName, options: ChangeOptions, io: ToolIo): Map<string, number> {
  const { releaseVersion, metadata, feature = [] } = options;
  const levels = new Map<string, number>();
  const add = (key: string, level: number): void => {
    if (levels.has(key)) throw new ToolError(`Feature ${key} was specified more than once.`);
    levels.set(key, level);
  };
  if (releaseVersion !== undefined) {
    if (metadata !== undefined || feature.length > 0)
      throw new ToolError('Can not specify --release-version together with --metadata or --feature.');
    const release = releaseLevel(releaseVersion);
    add(METADATA_VERSION_FEATURE, release);
    for (const other of otherFeatures) {
      const level = bootstrapLevel(other, release);
      // An upgrade to level 0 would be refused.
      if (name !== 'upgrade' || level > 0) add(other, level);
    }
  }
  if (metadata !== undefined) {
    io.err('Option --metadata is deprecated and will be removed in a future version. Use --release-version or --feature instead.');
    add(METADATA_VERSION_FEATURE, releaseLevel(metadata));
  }
  for (const text of feature) {
    const [, key = '', digits = ''] = /^\s*([^=\s]+)\s*=\s*(\d{1,5})\s*$/.exec(text) ?? [];
    if (name === 'disable') add(text, 0);
    else if (digits === '') throw new ToolError(`Can't parse --feature ${text}: expected name=level, such as metadata.version=25`);
    else add(key, Number(digits));
  }
  if (levels.size === 0) throw new ToolError(`You must specify at least one feature to ${name}`);
  return new Map([...levels].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

export async function changeFeatures(
  name: ChangeName,
  levels: ReadonlyMap<string, number>,
  { unsafe, dryRun }: ChangeOptions,
  admin: Admin,
  io: ToolIo,
): Promise<void> {
  const type = name === 'upgrade' ? 'upgrade' : unsafe ? 'unsafe-downgrade' : 'safe-downgrade';
  const updates = [...levels].map(([feature, level]) => ({ feature, level, type }) as const);
  const errors = await resultsOf(admin.updateFeatures(updates, { validateOnly: dryRun === true })).then(
    (results) => new Map(results.map(({ feature, error }) => [feature, error])),
    (error: unknown) => {
      // Brokers apply all changes or none.
      if (error instanceof KafkaError) return new Map([...levels.keys()].map((feature) => [feature, error]));
      throw error;
    },
  );
  let failures = 0;
  for (const [feature, level] of levels) {
    const error = errors.get(feature) ?? null;
    const target = name === 'disable' ? '' : ` to ${level}`;
    if (error === null) io.out(`${feature} ${dryRun ? 'can be' : 'was'} ${name}d${target}.`);
    else {
      failures++;
      io.out(`${dryRun ? 'Can not' : 'Could not'} ${name} ${feature}${target}. ${oneLine(error)}`);
    }
  }
  if (failures > 0) throw new ToolError(`${failures} out of ${levels.size} operation(s) failed.`);
}
