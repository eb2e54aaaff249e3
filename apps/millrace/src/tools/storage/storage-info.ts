/** `kafka-storage info`: the log directories of a node, and the cluster and node they belong to. */
import { directoriesOf } from '@millrace/broker/internal';
import { loadBrokerConfig, problemText, type BrokerConfig } from '@millrace/config';
import type { Platform } from '@millrace/platform';
import { readMetaProperties, type MetaProperties } from '@millrace/storage';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { oneLine } from '../../cli/one-line.js';
import { readPropertiesText } from '../../cli/command.js';
import { ToolError } from '../../cli/tool.js';

/** Returns the exit code: 1 if a directory has a problem. */
export function storageInfo(file: string, platform: Platform, io: ToolIo, isJson: boolean = false): number {
  const config = nodeConfig(file, io);
  const paths = directoriesOf(config);
  const found = paths.filter((path) => platform.files.stat(path)?.isDirectory === true);
  const states = paths.map((path) => directoryState(path, platform));
  const metas = states.filter((state) => typeof state !== 'string');
  const [first] = metas;
  const problems = [
    ...states.filter((state) => typeof state === 'string'),
    ...metas
      .filter((meta) => meta.clusterId !== first?.clusterId || meta.nodeId !== config.nodeId)
      .map((meta) => `Metadata ${metaText(meta)} does not belong to node ${config.nodeId} in cluster ${first?.clusterId}.`),
  ];
  if (isJson) printJson(io, { directories: found, metadata: first ?? null, problems });
  else {
    printList('log directory', 'log directories', found, io);
    if (first !== undefined) io.out(`Found metadata: ${metaText(first)}\n`);
    printList('problem', 'problems', problems, io);
  }
  return problems.length === 0 ? 0 : 1;
}

function printList(one: string, several: string, lines: readonly string[], io: ToolIo): void {
  if (lines.length > 0) io.out(`Found ${lines.length === 1 ? one : several}:\n${lines.map((line) => `  ${line}`).join('\n')}\n`);
}

function directoryState(path: string, platform: Platform): MetaProperties | string {
  const stat = platform.files.stat(path);
  if (stat === null) return `${path} does not exist`;
  if (!stat.isDirectory) return `${path} is not a directory`;
  try {
    return readMetaProperties(platform.files, path) ?? `${path} is not formatted.`;
  } catch (error) {
    return `${path}: ${oneLine(error)}`;
  }
}

function metaText({ clusterId, directoryId, nodeId, version }: MetaProperties): string {
  return `{cluster.id=${clusterId}, ${directoryId === null ? '' : `directory.id=${directoryId}, `}node.id=${nodeId}, version=${version}}`;
}

/** The settings of a node's properties file. @throws ToolError for a bad value */
export function nodeConfig(file: string, io: ToolIo): BrokerConfig {
  const { config, errors: problems } = loadBrokerConfig({ text: readPropertiesText(io, file), file, providers: io });
  // The broker can get its credentials from a JAAS file, and checks at startup that it has them.
  const errors = problems.filter(({ name, value }) => value !== null || !name.endsWith('.sasl.jaas.config'));
  const [first] = errors;
  if (first !== undefined) throw new ToolError(problemText(first) + (errors.length === 1 ? '' : ` (and ${errors.length - 1} more)`));
  return config;
}
