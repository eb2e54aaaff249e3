/** Creates the topics of a source with the settings of `topic.creation.*`. Without them the broker creates topics, if it is allowed to. */
import { Admin, type AdminOptions } from '@millrace/admin';
import { adminOptionTable } from '@millrace/admin/internal';
import { ErrorCode } from '@millrace/protocol/internal';
import type { RE2JS } from 're2js';
import { linearPattern } from '../transforms/topics.js';
import { configWithPrefix, type Config } from '../options/option.js';
import { connectorClientOptions } from './client-options.js';
import { waitOutOutage, type TaskServices } from './task.js';

interface Group {
  readonly include: readonly RE2JS[];
  readonly exclude: readonly RE2JS[];
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Config;
}

export class TopicCreation {
  readonly #services: TaskServices;
  readonly #config: Config;
  readonly #signal: AbortSignal;
  /** The default group is the last one. */
  readonly #groups: readonly Group[];
  readonly #known = new Set<string>();

  constructor(config: Config, services: TaskServices, signal: AbortSignal) {
    this.#signal = signal;
    this.#services = services;
    this.#config = config;
    const isEnabled = services.config['topic.creation.enable']?.trim().toLowerCase() !== 'false';
    const isUsed = Object.keys(config).some((name) => name.startsWith('topic.creation.default.'));
    const names = (config['topic.creation.groups'] ?? '').split(',').map((name) => name.trim());
    this.#groups =
      isEnabled && isUsed
        ? [...names.filter((name) => name !== '' && name !== 'default'), 'default'].map((name) => groupOf(config, name))
        : [];
  }

  isKnown(topic: string): boolean {
    return this.#known.has(topic);
  }

  /** Creates the topic if it is missing. Must be called before the first record. */
  async ensure(topic: string): Promise<void> {
    if (this.#known.has(topic)) return;
    this.#services.onTopic(topic);
    if (this.#groups.length > 0) await waitOutOutage(this.#services, this.#signal, `topic ${topic}`, () => this.#create(topic));
    this.#known.add(topic);
  }

  async #create(topic: string): Promise<void> {
    const group = this.#groups.find(
      ({ include, exclude }) => include.some((regex) => regex.matches(topic)) && !exclude.some((regex) => regex.matches(topic)),
    );
    if (group === undefined) return;
    const { partitions, replicationFactor, configs } = group;
    const { signal } = this.#services.stopDeadline;
    await using admin = new Admin(connectorClientOptions<AdminOptions>('admin', adminOptionTable, this.#config, this.#services));
    const [found] = await admin.describeTopics([topic], { signal });
    if (found?.error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return;
    const [created] = await admin.createTopics([{ topic, partitions, replicationFactor, configs }], { signal });
    if (created?.error !== null && created?.error.code !== ErrorCode.TOPIC_ALREADY_EXISTS)
      throw created?.error ?? new Error(`cannot create topic ${topic}`);
    this.#services.platform.logger.info('created a topic for a source', { topic, partitions, replicationFactor });
  }
}

function groupOf(config: Config, name: string): Group {
  const fallback = configWithPrefix(config, 'topic.creation.default.');
  const {
    include = '.*',
    exclude = '',
    partitions,
    'replication.factor': replicationFactor,
    ...configs
  } = configWithPrefix(config, `topic.creation.${name}.`);
  return {
    include: patterns(include),
    exclude: patterns(exclude),
    partitions: Number(partitions ?? fallback['partitions'] ?? -1),
    replicationFactor: Number(replicationFactor ?? fallback['replication.factor'] ?? -1),
    configs,
  };
}

function patterns(list: string): RE2JS[] {
  return list.split(',').flatMap((pattern) => (pattern.trim() === '' ? [] : [linearPattern(pattern.trim())]));
}
