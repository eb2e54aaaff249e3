/** `kafka-broker-api-versions`: the API versions that each broker supports. */
import type { Admin } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { addressText } from '@millrace/text/address';
import type { Command } from 'commander';
import { apiByKey, apis } from '@millrace/protocol/internal/apis';
import { withAdmin, type ClusterNode, nodeJson } from '../cli/cluster.js';
import { parseFlags, toolCommand, withBootstrap, withJson, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson } from '../cli/output.js';
import { oneLine } from '../cli/one-line.js';
import type { Tool } from '../cli/tool.js';

/** Short, because people use this tool to see whether a broker is up. */
const TIMEOUT_MS = '5000';

export const brokerApiVersionsTool: Tool = {
  async run(args, io) {
    const options = parseFlags<CommonOptions>(versionsCommand(io), args);
    await withAdmin(options, io, (admin) => printApiVersions(admin, io, options.json === true), {
      defaults: { 'default.api.timeout.ms': TIMEOUT_MS, 'request.timeout.ms': TIMEOUT_MS },
    });
    return 0;
  },
  commands: (io) => ({ '': versionsCommand(io) }),
};

function versionsCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('Print the API versions that each broker supports.', io)));
}

type ApiVersionRange = Record<'apiKey' | 'minVersion' | 'maxVersion', number>;

export async function printApiVersions(admin: Admin, io: ToolIo, isJson: boolean = false): Promise<void> {
  const { brokers: nodes } = await admin.describeCluster();
  const described: object[] = [];
  await mapConcurrently(nodes, ({ nodeId }) => admin.apiVersions(nodeId).catch(oneLine), {
    onResult(found, node) {
      if (typeof found === 'string') {
        if (isJson) described.push({ ...nodeJson(node), error: found });
        else io.out(`${nodeText(node)} -> ERROR: ${found}`);
        return;
      }
      const versions = Array.from(found, ([apiKey, { min, max }]) => ({ apiKey, minVersion: min, maxVersion: max }));
      if (isJson)
        described.push({ ...nodeJson(node), apis: versions.map((range) => ({ name: apiByKey(range.apiKey)?.name ?? null, ...range })) });
      else io.out(`${nodeText(node)} -> (\n${versionLines(versions).join(',\n')}\n)`);
    },
  });
  if (isJson) printJson(io, described);
}

/** By API key, including the APIs that this broker lacks. */
function versionLines(versions: readonly ApiVersionRange[]): string[] {
  const lines = new Map(versions.map((range) => [range.apiKey, versionText(range)]));
  for (const { key, name, listeners } of apis)
    if (listeners.includes('broker') && !lines.has(key)) lines.set(key, `\t${name}(${key}): UNSUPPORTED`);
  return [...lines].toSorted(([a], [b]) => a - b).map(([, text]) => text);
}

function nodeText({ host, port, nodeId, rack, isFenced }: ClusterNode): string {
  return `${addressText({ host, port })} (id: ${nodeId} rack: ${rack ?? 'null'} isFenced: ${isFenced})`;
}

/** `usable` is the highest version that both the broker and this client support. */
function versionText({ apiKey, minVersion, maxVersion }: ApiVersionRange): string {
  const api = apiByKey(apiKey);
  const range = minVersion === maxVersion ? `${minVersion}` : `${minVersion} to ${maxVersion}`;
  if (api === undefined) return `\tUNKNOWN(${apiKey}): ${range}`;
  const usable = Math.min(maxVersion, api.maxStableVersion);
  return `\t${api.name}(${apiKey}): ${range} [${usable >= Math.max(minVersion, api.minVersion) ? `usable: ${usable}` : 'unusable: node too new'}]`;
}
