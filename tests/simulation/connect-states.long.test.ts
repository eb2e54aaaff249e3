/**
 * An operator creates, changes, pauses, stops, resumes, restarts and deletes connectors faster than they can follow. In the end, the tasks
 * that write must be those that were last asked for. In two of three seeds, the operator does the same to a connector whose code hangs.
 * The REST API has no virtual time, so this test appends its records to the config topic.
 */
import { defineSink, defineSource } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { seeds } from '../settings/seeds.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const SETTLE_MS = 40_000;
const states = ['STARTED', 'STARTED', 'PAUSED', 'STOPPED'];

class Operator {
  /** The last requests, by the name of their connector. */
  readonly wanted = new Map();
  readonly #pick;
  readonly #names;
  #revisions = 0;

  constructor(pick, names) {
    this.#names = names;
    this.#pick = pick;
  }

  /** The keys and values of a random request. */
  request() {
    const name = this.#pick(this.#names);
    if (!this.wanted.has(name)) return [this.#setState(name, this.#pick(states)), this.#configure(name)];
    const action = this.#pick([...states, 'configure', 'restart', 'delete']);
    if (action === 'configure') return [this.#configure(name)];
    if (action === 'restart') return [[`restart-connector-${name}`, { 'include-tasks': this.#pick([true, false]), 'only-failed': false }]];
    if (action === 'STOPPED') return [this.#setState(name, action), [`commit-${name}`, { tasks: 0 }]];
    if (action !== 'delete') return [this.#setState(name, action)];
    this.wanted.delete(name);
    return [`connector-${name}`, `target-state-${name}`].map((key) => [key, null]);
  }

  get stuckTasks() {
    const { state = 'STOPPED', count, revision } = this.wanted.get('stuck') ?? {};
    return state === 'STARTED' ? Array.from({ length: count }, (_, part) => `${part} of revision ${revision}`) : [];
  }

  get tasks() {
    return [...this.wanted]
      .filter(([name, { state }]) => name !== 'stuck' && state === 'STARTED')
      .flatMap(([name, { count, revision }]) => Array.from({ length: count }, (_, part) => `${name}-${part} of revision ${revision}`));
  }

  #setState(name, state) {
    this.wanted.set(name, { ...this.wanted.get(name), state });
    return [`target-state-${name}`, { 'state.v2': state }];
  }

  #configure(name) {
    const count = this.#pick([1, 2]);
    const revision = String(++this.#revisions);
    this.wanted.set(name, { ...this.wanted.get(name), count, revision });
    const kind = name === 'stuck' ? { 'connector.class': 'Stuck', topics: 'rows' } : { 'connector.class': 'Slow' };
    return [`connector-${name}`, { properties: { name, ...kind, 'tasks.max': String(count), revision } }];
  }
}

/** It takes its time to divide its work and to stop. A task adds itself to `writing` whenever the worker has taken one of its records. */
function slowSource(delay, writing) {
  return defineSource({
    name: 'Slow',
    version: '1',
    options: {},
    async tasks(_options, count) {
      await delay();
      return Array.from({ length: count }, (_, part) => ({ part: String(part) }));
    },
    async *read({ config, signal, sleep }) {
      const task = { label: `${config['name']}-${config['part']} of revision ${config['revision']}` };
      try {
        while (!signal.aborted) {
          yield [{ topic: 'rows', value: task.label, sourcePartition: null, sourceOffset: null }];
          writing.add(task);
          await sleep(4_000);
        }
      } finally {
        await delay();
      }
    },
  });
}

/** `hang` decides whether a call returns. `open` has the revision of each task that has not ended, and `twice` those that overlapped. */
function stuckSink(hang, open, twice) {
  return defineSink({
    name: 'Stuck',
    version: '1',
    options: {},
    async tasks(_options, count) {
      await hang();
      return Array.from({ length: count }, (_, part) => ({ part: String(part) }));
    },
    async open({ config: { part, revision } }) {
      if (open.has(part)) twice.push(part);
      open.set(part, revision);
      await hang();
      return { put: hang, flush: hang, stop: () => hang().then(() => void open.delete(part)) };
    },
  });
}

test.each(seeds({ short: 12, full: 200 }))('the tasks that write are those that were last asked for: seed %i', async (seed) => {
  const simulation = await simulatedBroker(seed);
  const pick = (list) => list[simulation.random.below(list.length)];
  const wait = (delayMs) => new Promise((resolve) => simulation.after(delayMs, resolve));
  const delay = () => wait(pick([0, 0, 50, 2_000]));
  const writing = new Set<{ label: string }>();
  const properties = { ...workerProperties(bootstrapServers), 'offset.flush.interval.ms': 60_000 };
  const { platform } = simulation.node('worker');
  const [open, twice, hanging] = [new Map(), [], []];
  let mayHang = true;
  const hang = async () => mayHang && pick([true, false, false]) && new Promise((resolve) => hanging.push(resolve));
  const connectors = [slowSource(delay, writing), stuckSink(hang, open, twice)];
  await simulation.complete(startWorkerWithoutApi({ platform, properties, connectors }));
  const producer = new Producer({ bootstrapServers, platform: simulation.node('operator').platform });
  const operator = new Operator(pick, seed % 3 === 0 ? ['a', 'b'] : ['a', 'b', 'stuck', 'stuck']);

  for (let round = 0; round < 8; round++) {
    const history = [];
    for (let left = pick([1, 4, 8]); left > 0; left--) {
      const records = operator.request().map(([key, value]) => ({ key, value: value === null ? null : JSON.stringify(value) }));
      history.push(`${Math.round(simulation.timeMs)} ms: ${JSON.stringify(records)}`);
      await simulation.complete(producer.sendBatch('connect-configs', records).then(delay));
    }
    await simulation.complete(wait(SETTLE_MS));
    writing.clear();
    await simulation.complete(wait(5_000));
    expect(Array.from(writing, ({ label }) => label).toSorted(), history.join('\n')).toEqual(operator.tasks.toSorted());
    if (pick([true, false])) continue;
    mayHang = false;
    for (const resolve of hanging.splice(0)) resolve();
    await simulation.complete(wait(SETTLE_MS));
    mayHang = true;
    const running = Array.from(open, ([part, revision]) => `${part} of revision ${revision}`).toSorted();
    // A task that is paused keeps its sink open.
    if (operator.wanted.get('stuck')?.state !== 'PAUSED') expect(running, history.join('\n')).toEqual(operator.stuckTasks);
    expect(twice).toEqual([]);
  }
});
