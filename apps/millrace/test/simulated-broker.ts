/** A cluster of one node in virtual time, for the simulations of backups. */
import { format, startNode } from '@millrace/broker';
import { apiTable } from '@millrace/broker/internal';
import { loadBrokerConfig } from '@millrace/config';
import type { Simulation } from '@millrace/platform/simulated';
import { codecByName, ensureCodec } from '@millrace/protocol/internal';

/** Loading a module takes real time, while a simulation would go on. */
export async function loadBrokerModules(): Promise<void> {
  for (const api of apiTable) await api.load();
  for (const name of ['lz4', 'zstd']) await ensureCodec(codecByName(name)!.id);
}

/** Its address is `<host>:9092`. */
export async function startSimulatedBroker(simulation: Simulation, host: string): Promise<void> {
  const { config } = loadBrokerConfig({
    properties: {
      'process.roles': 'broker,controller',
      'node.id': '1',
      listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      'advertised.listeners': `PLAINTEXT://${host}:9092`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': `${host}:9093`,
      'log.dirs': '/data',
      'offsets.topic.replication.factor': '1',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'transaction.state.log.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'log.retention.ms': '-1',
    },
  });
  const { platform } = simulation.node(host);
  format(platform, config, { clusterId: 'AAAAAAAAAAAAAAAAAAAAAA', initialVoters: 'standalone', features: new Map() });
  await startNode(platform, config, { preloadHandlers: true });
}
