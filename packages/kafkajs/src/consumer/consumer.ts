/** `kafka.consumer()`: checks the calls, and starts, stops and restarts the member. */
import { isRegExp, partitionKey } from '@millrace/network-client';
import { RetryPolicy } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { describeGroups } from '../admin/groups.js';
import { checkFilledList, checkFunction, checkList, checkName, refuse, wholeNumber } from '../arguments.js';
import { ClusterLink, type Shared } from '../cluster-link.js';
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded, KafkaJSProtocolError } from '../errors.js';
import { consumerEvents, Events } from '../events.js';
import { loadTopics } from '../metadata.js';
import { isMarkedRetriable } from '../retry.js';
import { causesOf, notRetried } from '../translate-error.js';
import type { Consumer, ConsumerConfig } from '../types/consumer.js';
import { assignerCluster } from './assigner-cluster.js';
import { PartitionAssigners } from './assigners.js';
import { type Controls, Member } from './member.js';
import { checkedOffset } from './offsets.js';
import { Pauses, type TopicSelection } from './pauses.js';
import { groupSettings, type RunSettings, runSettings } from './settings.js';

interface Run extends Controls {
  /** Null while the consumer connects. */
  member: Member | null;
  /** Resolves when the consumer has joined its group, or the run has ended. */
  readonly begun: Promise<void>;
  ended: Promise<unknown>;
}

export function createConsumer(shared: Shared, config: ConsumerConfig): Consumer {
  const { groupId, partitionAssigners = [PartitionAssigners.roundRobin], retry = { retries: 5 } } = config;
  const { restartOnFailure } = { ...shared.config.retry, ...retry };
  const logger = shared.logger.namespace('Consumer');
  const events = new Events(consumerEvents, shared.platform.clock, logger);
  const link = new ClusterLink(shared, { ...config, retry }, events);
  const settings = groupSettings(config);
  checkFilledList('partitionAssigners', partitionAssigners);
  for (const [index, create] of partitionAssigners.entries()) checkFunction(`partitionAssigners[${index}]`, create);
  // With `false`, the consumer would restart all the same.
  if (restartOnFailure !== undefined && restartOnFailure !== null) checkFunction('retry.restartOnFailure', restartOnFailure);
  const cluster = assignerCluster(link, settings.readCommitted);
  const assigners = partitionAssigners.map((create) => create({ groupId, logger, cluster }));
  const topics = new Map<string, boolean>();
  let current: Run | null = null;
  /** `stop` and the next `run` end it, which cancels the restart after a crash. */
  let restarts: RetryPolicy | null = null;
  let restartMs = 0;

  /** One attempt of `restarts`. @throws a crash after which the consumer starts again */
  const start = async (run: RunSettings, policy: RetryPolicy): Promise<void> => {
    let onBegun = (): void => {};
    const begun = new Promise<void>((resolve) => (onBegun = resolve));
    const controls: Run = { pauses: new Pauses(), seeks: new Map(), isStopping: false, member: null, begun, ended: begun };
    current = controls;
    logger.info('starting', { groupId });
    const consume = async (): Promise<Error | null> => {
      const client = await link.connect();
      if (controls.isStopping) return null;
      events.emit('CONNECT');
      controls.member = new Member({
        shared,
        link,
        client,
        settings,
        run,
        controls,
        topics: new Map(topics),
        assigners,
        events,
        logger,
        onBegun,
      });
      return controls.member.run();
    };
    const ending = consume()
      .catch((error: Error) => (controls.isStopping && controls.member === null ? null : error))
      .then(async (crash) => {
        // The next run must not wait behind a fetch or a join of this one.
        await link.disconnect();
        current = null;
        events.emit('STOP');
        return crash;
      });
    controls.ended = ending;
    await ending.then((crash) => (crash === null ? undefined : onCrash(crash, policy))).finally(onBegun);
  };

  const onCrash = async (error: Error, policy: RetryPolicy): Promise<void> => {
    const {
      name,
      message,
      stack,
      retryCount,
      retryTime = link.retry.numbers.initialRetryTime,
    } = Object(error) as Partial<KafkaJSNumberOfRetriesExceeded>;
    logger.error(`the consumer has crashed with ${name}: ${message}`, { groupId, retryCount, stack });
    if (!policy.isEnding) events.emit('DISCONNECT');
    const isCurable = error instanceof KafkaJSNumberOfRetriesExceeded || isMarkedRetriable(causesOf(error).at(-1));
    const restart = isCurable && !policy.isEnding && (await allowsRestart(error)) && !policy.isEnding;
    if (restart) logger.warn(`the consumer starts again in ${retryTime} ms`, { groupId, retryCount, retryTime });
    events.emit('CRASH', () => ({ error, groupId, restart }));
    restartMs = retryTime;
    if (restart) throw error;
  };

  const allowsRestart = async (error: Error): Promise<boolean> => {
    try {
      return !restartOnFailure || Boolean(await restartOnFailure(error));
    } catch (failure) {
      logger.error('restartOnFailure failed, so the consumer starts again', {
        groupId,
        error: (failure as Error)?.message,
        cause: error?.message,
      });
      return true;
    }
  };

  const stop = async (): Promise<void> => {
    restarts?.end();
    if (current === null) return;
    const { member, ended } = current;
    current.isStopping = true;
    member?.applyControls();
    // This ends the retries of a consumer that has not reached a broker yet.
    if (member === null) await link.disconnect();
    await ended;
    logger.info('stopped', { groupId });
  };

  const running = (call: string): Run => {
    if (current === null) throw new KafkaJSNonRetriableError(`${call}: the consumer is not running. Call run() first`);
    return current;
  };

  const setPaused = (call: 'pause' | 'resume', given: TopicSelection = []): void => {
    checkList(`${call}: topics`, given);
    const selection = given.map((one) => {
      checkName(`${call}: topic`, one?.topic);
      if (one.partitions !== undefined) checkList(`${call}: partitions`, one.partitions);
      return { topic: one.topic, partitions: one.partitions?.map((partition) => wholeNumber(`${call}: partition`, partition)) };
    });
    const { pauses, member } = running(call);
    pauses.set(selection, call === 'pause');
    if (call === 'pause') member?.notePause(selection);
    member?.applyControls();
  };

  return {
    async connect() {
      await link.connect();
      events.emit('CONNECT');
    },
    async disconnect() {
      await stop();
      await link.disconnect();
      events.emit('DISCONNECT');
    },
    async subscribe(subscription) {
      if (current !== null)
        throw new KafkaJSNonRetriableError('subscribe: the consumer is running. Subscribe before run(), or call stop() first');
      const { topic, topics: list, fromBeginning } = subscription as { topic?: string; topics?: string[]; fromBeginning?: boolean };
      const wanted: (string | RegExp)[] = list ?? (topic ? [topic] : refuse('subscribe: topics', list, 'an array'));
      checkList('subscribe: topics', wanted);
      for (const one of wanted) if (typeof one !== 'string' && !isRegExp(one)) refuse('subscribe: topic', one, 'a string or a RegExp');
      const all = wanted.some(isRegExp) ? (await cluster.metadata()).topicMetadata.map((one) => one.topic) : [];
      // Unlike `test`, `search` keeps no position between the names.
      const names = wanted.flatMap((one) => (typeof one === 'string' ? [one] : all.filter((name) => name.search(one) >= 0)));
      // Programs call `run` without awaiting this.
      for (const name of names) {
        topics.set(name, Boolean(fromBeginning));
        link.keptTopics.add(name);
      }
      await awaitTopics(link, names).catch((error: unknown) => {
        // A topic that the broker refuses would make each run crash, also for the other topics.
        for (const name of names)
          if (error instanceof KafkaJSProtocolError && !error.retriable) for (const set of [topics, link.keptTopics]) set.delete(name);
        throw error;
      });
    },
    async run(given = {}) {
      if (current !== null)
        return warn(logger, 'MLR_SECOND_RUN', 'run was called again while the consumer runs, and has no effect', { fields: { groupId } });
      const run = runSettings(given);
      if (run.eachMessage === null && run.eachBatch === null)
        warn(logger, 'MLR_NO_HANDLER', 'run has neither eachMessage nor eachBatch, so the consumer processes no messages', {
          fields: { groupId },
        });
      restarts?.end();
      const policy = (restarts = new RetryPolicy(shared.platform, { afterFailures: () => restartMs }));
      policy.run(() => start(run, policy)).catch(() => {}); // the event CRASH has reported it
      await running('run').begun;
    },
    stop,
    async commitOffsets(given = []) {
      checkList('commitOffsets: offsets', given);
      const offsets = given.map((one) => checkedOffset('commitOffsets', one));
      const run = running('commitOffsets');
      await run.begun;
      if (run !== current || run.member === null) throw new KafkaJSNonRetriableError('commitOffsets: the consumer has stopped');
      await run.member.commits.commit(offsets).catch((error: Error) => {
        throw isMarkedRetriable(error) ? link.retry.exceeded(error) : notRetried(error);
      });
    },
    seek(given) {
      const { topic, partition, offset } = checkedOffset('seek', given, -2);
      const { seeks, member } = running('seek');
      seeks.set(partitionKey(topic, partition), offset);
      member?.applyControls();
    },
    pause: (selection) => setPaused('pause', selection),
    resume: (selection) => setPaused('resume', selection),
    paused: () => current?.member?.partitions(({ isPaused }) => isPaused).map(([topic, partitions]) => ({ topic, partitions })) ?? [],
    describeGroup: async () => (await describeGroups(link, [groupId])).groups[0]!,
    on: events.on,
    events: consumerEvents,
    logger: () => logger,
  };
}

/** A broker reports a topic as unknown while it creates it. */
async function awaitTopics(link: ClusterLink, names: readonly string[]): Promise<void> {
  const isUnknown = (error: unknown): boolean => error instanceof KafkaJSProtocolError && error.type === 'UNKNOWN_TOPIC_OR_PARTITION';
  const isRetried = (error: Error): boolean => isMarkedRetriable(error) && (!isUnknown(error) || link.createsTopics);
  await link
    .call((client) => loadTopics(client, names), isRetried)
    .catch((error: Error) => {
      throw isUnknown(error?.cause) ? error.cause : error;
    });
}
