/** `millrace health`: exit code 0 if a broker responds and reaches the quorum, else 1. For health checks of containers, and rolling restarts. */
import type { Admin } from '@millrace/admin';
import type { Command } from 'commander';
import { type AdminSettings, clusterAddress, nodesAt, withAdmin, nodeJson } from '../cli/cluster.js';
import { parseFlags, propertiesFile, toolCommand, wholeNumber, withController, withJson, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson } from '../cli/output.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError, type Tool } from '../cli/tool.js';

interface HealthOptions extends CommonOptions {
  timeout: number;
  /** True without an ID. */
  canStop?: number | true;
  skipUnavoidable?: true;
  allowLockout?: true;
}

const NO_QUORUM = 'the broker reaches no leader of the quorum';

export const healthTool: Tool = {
  async run(args, io) {
    const options = parseFlags<HealthOptions>(healthCommand(io), args);
    const { bootstrapController } = options;
    const servers = bootstrapController ?? clusterAddress(options, propertiesFile(io, options.commandConfig), io).servers;
    const timeout = String(options.timeout);
    const { canStop, skipUnavoidable = false, allowLockout = false, json } = options;
    if (skipUnavoidable && canStop === undefined) throw new ToolError('--skip-unavoidable needs --can-stop');
    if (allowLockout && canStop === undefined) throw new ToolError('--allow-lockout needs --can-stop');
    if (bootstrapController !== undefined && canStop !== undefined)
      throw new ToolError('--can-stop needs --bootstrap-server. To check a controller, name it: --can-stop <node-id>');
    const settings: AdminSettings = {
      overrides: { 'default.api.timeout.ms': timeout, 'request.timeout.ms': timeout },
      connectLimitMs: options.timeout,
      staysOnFirstBroker: true,
    };
    const check = async (admin: Admin): Promise<void> => {
      if (bootstrapController !== undefined) return checkController(admin, io, json === true);
      if (canStop === undefined) return checkHealth(admin, io, json === true, servers);
      const { checkCanStop } = await import('./can-stop.js');
      const nodeId = await checkCanStop(admin, canStop === true ? servers : canStop, {
        skipsUnavoidable: skipUnavoidable,
        allowsLockout: allowLockout,
        timeoutMs: options.timeout,
        withAdminAt: (bootstrapServer, use) => withAdmin({ ...options, bootstrapServer }, { ...io, err: () => {} }, use, settings),
        warn: (message) => io.err(message),
      });
      if (json === true) printJson(io, { nodeId, canStop: true });
      else io.out(`node ${nodeId} can stop`);
    };
    try {
      await withAdmin(options, io, check, settings);
      return 0;
    } catch (error) {
      io.err(`${canStop === undefined ? 'unhealthy' : 'do not stop'}: ${servers}: ${oneLine(error)}`);
      return 1;
    }
  },
  commands: (io) => ({ '': healthCommand(io) }),
};

function healthCommand(io: ToolIo): Command {
  return withJson(withController(toolCommand('Check that a node responds and has a quorum: exit code 0 or 1.', io)))
    .option('--timeout <ms>', 'how long to wait', wholeNumber, 5000)
    .option('--can-stop [node-id]', 'check instead that the quorum and min.insync.replicas hold without this node', wholeNumber)
    .option('--skip-unavoidable', 'with --can-stop: ignore offline partitions, and partitions and quorums that never have a spare replica')
    .option('--allow-lockout', 'with --can-stop: ignore that the node could not authenticate again');
}

/** @throws ToolError if no broker is live, the one at `address` is fenced, or the quorum has no leader */
export async function checkHealth(admin: Admin, io: ToolIo, isJson: boolean = false, address?: string): Promise<void> {
  const { clusterId, controllerId: anyBrokerId, brokers: nodes } = await admin.describeCluster();
  const live = nodes.filter((node) => !node.isFenced);
  if (live.length === 0) throw new ToolError('the cluster has no live broker');
  if (anyBrokerId === -1) throw new ToolError(NO_QUORUM);
  const quorum = await admin.describeMetadataQuorum().catch((error: unknown) => {
    // Without this permission the controller ID above tells, ten seconds later.
    if ((error as Error).name !== 'CLUSTER_AUTHORIZATION_FAILED') throw new ToolError(`${NO_QUORUM}: ${oneLine(error)}`);
    return null;
  });
  if (address !== undefined && nodesAt(address, live).length === 0) {
    // Brokers before Kafka 4.0 cannot list the fenced ones.
    const all = await admin.describeCluster({ includeFencedBrokers: true }).catch(() => null);
    if (nodesAt(address, all?.brokers ?? []).some(({ isFenced }) => isFenced)) throw new ToolError('the broker is fenced');
  }
  const controllerId = quorum?.leaderId ?? anyBrokerId;
  if (isJson) printJson(io, { clusterId, controllerId, brokers: nodes.map(nodeJson) });
  else io.out(`healthy: cluster ${clusterId}, controller ${controllerId}, ${live.length === 1 ? 'one broker' : `${live.length} brokers`}`);
}

/** Brokers wait for their controllers, so a controller is healthy without any. */
async function checkController(admin: Admin, io: ToolIo, isJson: boolean): Promise<void> {
  const { clusterId, controllerId, brokers: nodes } = await admin.describeCluster();
  if (controllerId === -1) throw new ToolError('the controller knows no leader of the quorum');
  if (isJson) printJson(io, { clusterId, controllerId, controllers: nodes.map(nodeJson) });
  else io.out(`healthy: cluster ${clusterId}, controller ${controllerId}`);
}
