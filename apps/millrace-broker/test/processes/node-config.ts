import { type BrokerConfig, loadBrokerConfig } from '@millrace/config';
import { expect } from 'vitest';

/** A combined node. Additional lines come last and win. */
export function nodeConfig(...more: string[]): BrokerConfig {
  const lines = [
    'process.roles=broker,controller',
    'node.id=1',
    'listeners=PLAINTEXT://kafka-1:9092,CONTROLLER://kafka-1:9093',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=kafka-1:9093',
    'log.dirs=/data',
    ...more,
  ];
  const { config, errors } = loadBrokerConfig({ text: lines.join('\n') });
  expect(errors).toEqual([]);
  return config;
}
