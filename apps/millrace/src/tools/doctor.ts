/** `millrace doctor`: what is wrong with a cluster, and how to fix it. */
import type { Admin } from '@millrace/admin';
import type { Diagnosis, DoctorOptions } from '@millrace/doctor';
import { nodePlatform } from '@millrace/platform';
import type { Command } from 'commander';
import { addressMapOf } from '../cli/address-map.js';
import { withAdmin } from '../cli/cluster.js';
import { type CommonOptions, numberFrom, parseFlags, propertiesFile, toolCommand, withBootstrap, withJson } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson, styled } from '../cli/output.js';
import { printable } from '../cli/printable.js';
import { oneLine } from '../cli/one-line.js';
import type { Tool } from '../cli/tool.js';

const DEFAULT_TIMEOUT_MS = 15_000;
/** Two frozen brokers and a missing controller together must not take more than ten seconds. */
const quickLimits = { 'request.timeout.ms': '2500', 'socket.connection.setup.timeout.ms': '2000' };
/** It leaves time for a third address after two frozen brokers. */
const BOOTSTRAP_LIMIT_MS = 6_000;

export const doctorTool: Tool = {
  async run(args, io) {
    const flags = parseFlags<CommonOptions & { timeout?: number }>(doctorCommand(io), args);
    const { commandConfig, timeout = DEFAULT_TIMEOUT_MS } = flags;
    const connection = connectionArguments(flags);
    const { Doctor } = await import('@millrace/doctor');
    const { withAddressMap } = await import('@millrace/network-client');
    // A request to a frozen broker must leave time to try another one.
    const limits = flags.timeout === undefined ? quickLimits : { 'request.timeout.ms': String(Math.ceil(timeout / 3)) };
    // The client would warn about each dead broker, which the findings name anyway.
    const quietIo = { ...io, err: () => {} };
    const settings = {
      overrides: { 'default.api.timeout.ms': String(timeout), ...limits },
      connectLimitMs: Math.min(timeout, BOOTSTRAP_LIMIT_MS),
    };
    const options: DoctorOptions = {
      patienceMs: flags.timeout,
      hasShortRequests: true,
      network: withAddressMap(nodePlatform(), addressMapOf(flags.mapAddress)).network,
      readStores: async () => (await import('../cli/client-settings.js')).clientStores(propertiesFile(io, commandConfig)),
      withAdminAt(address, use, requestTimeoutMs) {
        const overrides = {
          ...settings.overrides,
          ...(requestTimeoutMs !== undefined && { 'request.timeout.ms': String(requestTimeoutMs) }),
        };
        return withAdmin({ ...flags, bootstrapServer: address }, quietIo, use, { ...settings, overrides });
      },
    };
    const examine = (admin: Admin): Promise<Diagnosis> => new Doctor(admin, connection, options).examine(io.nowMs());
    const diagnosis = await withAdmin(flags, quietIo, examine, settings).catch((error: unknown) => {
      if (flags.json) printJson(io, { isHealthy: false, error: oneLine(error), findings: [] });
      throw error;
    });
    const hasError = diagnosis.findings.some(({ severity }) => severity === 'error');
    // A user without permissions sees no problem in any cluster, which a script must not take for health.
    const isDenied = diagnosis.findings.some(({ check }) => check === 'permissions');
    if (flags.json) printJson(io, { isHealthy: !hasError && !isDenied, ...diagnosis, quorum: undefined });
    else print(diagnosis, io);
    return hasError ? 1 : isDenied ? 2 : 0;
  },
  commands: (io) => ({ '': doctorCommand(io) }),
};

/** The flags with which a printed command reaches the same cluster. */
function connectionArguments({ profile, bootstrapServer, commandConfig, mapAddress = [] }: CommonOptions): string[] {
  if (profile !== undefined) return ['--profile', profile];
  return [
    ...(bootstrapServer === undefined ? [] : ['--bootstrap-server', bootstrapServer]),
    ...(commandConfig === undefined ? [] : ['--command-config', commandConfig]),
    ...mapAddress.flatMap((pair) => ['--map-address', pair]),
  ];
}

function doctorCommand(io: ToolIo): Command {
  const command = toolCommand(
    'Check the whole cluster, and print how to fix each problem. Exits with 1 if data or availability is affected, or 2 if a check lacks permissions.',
    io,
  );
  return withJson(withBootstrap(command)).option(
    '--timeout <ms>',
    'how long to keep trying each request; without it, a node counts as down after 4 seconds',
    numberFrom(1, 2 ** 31 - 1),
  );
}

function print({ clusterId, brokers, partitions, findings }: Diagnosis, io: ToolIo): void {
  for (const { severity, title, detail, error, advice, commands } of findings) {
    io.out(`${styled(io.hasColours.out, severity === 'error' ? 'red' : 'yellow', severity)}: ${printable(`${title}: ${detail}`)}`);
    if (error !== undefined) io.out(`  (${printable(error)})`);
    io.out(`  ${printable(advice)}`);
    for (const command of commands) io.out(`    ${command}`);
    io.out('');
  }
  const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  const result = findings.length === 0 ? 'no problems' : `${counted(errors, 'error')}, ${counted(findings.length - errors, 'warning')}`;
  io.out(`Cluster ${clusterId}, ${counted(brokers, 'broker')}, ${counted(partitions, 'partition')}: ${result}.`);
}
