import { AsyncLocalStorage } from 'node:async_hooks';
import { startBroker } from '@millrace/broker';
import {
  applyDecorators,
  BadRequestException,
  Catch,
  Controller,
  Injectable,
  Inject,
  ParseIntPipe,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common';
import { APP_FILTER, APP_INTERCEPTOR } from '@nestjs/core';
import { BaseRpcExceptionFilter, EventPattern, MessagePattern, Payload, RpcException, Transport } from '@nestjs/microservices';
import { concatWith, EMPTY, map, of, Subject, throwError } from 'rxjs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { MILLRACE_TRANSPORT, MillraceModule, MillraceServer, Producer } from '../src/index.js';
import { failureOf, logged, microservice, rootModule } from './application.js';

let broker;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
});
afterAll(() => broker.stop());

const bad = (message: string) => Object.assign(new RangeError(message), { retriable: false });
const fail = (error: unknown) => () => {
  throw error;
};
const filter = (handle) => UseFilters({ catch: handle });
const behindGuard = (handle) => applyDecorators(UseGuards({ canActivate: fail(bad('guard')) }), filter(handle));

describe('the error of a handler', () => {
  class Expected extends Error {}
  @Catch(Expected)
  class GlobalFilter {
    catch = () => EMPTY;
  }
  const globalInterceptor = {
    intercept: (context, next) => next.handle().pipe(map((value) => (value === 'refuse' ? fail(bad('outer'))() : value))),
  };
  /** These fail outside of the async context of their handler. */
  const subjects: Subject<never>[] = [];
  const foreign = () => subjects[subjects.push(new Subject()) - 1];

  // The handler, its decorator, and the exception, message and attempts of its dead letter.
  const cases = {
    value: [() => 1],
    promise: [async () => 1],
    observable: [() => of(1, 2)],
    'empty-observable': [() => EMPTY],
    thrown: [fail(new Error('down')), null, 'Error', 'down', 2],
    'not-retriable': [fail(bad('no price')), null, 'RangeError', 'no price', 1],
    rejected: [() => Promise.reject(bad('late')), null, 'RangeError', 'late', 1],
    'failed-observable': [() => throwError(() => bad('stream')), null, 'RangeError', 'stream', 1],
    'promised-observable': [async () => throwError(() => bad('both')), null, 'RangeError', 'both', 1],
    'foreign-context': [foreign, null, 'RangeError', 'socket', 1],
    string: [fail('text'), null, 'string', 'text', 2],
    'rpc-string': [fail(new RpcException('rpc')), null, 'Error', 'rpc', 2],
    'rpc-object': [fail(new RpcException({ message: 'held', retriable: false })), null, 'Error', 'held', 1],
    'rpc-error': [fail(new RpcException(bad('inner'))), null, 'RangeError', 'inner', 1],
    'refusing-guard': [() => 1, UseGuards({ canActivate: () => false }), 'Error', 'Forbidden resource', 2],
    'throwing-guard': [() => 1, UseGuards({ canActivate: fail(bad('guard')) }), 'RangeError', 'guard', 1],
    pipe: [() => 1, (to, name) => Payload(new ParseIntPipe({ exceptionFactory: () => bad('pipe') }))(to, name, 0), 'RangeError', 'pipe', 1],
    interceptor: [() => 1, UseInterceptors({ intercept: fail(bad('interceptor')) }), 'RangeError', 'interceptor', 1],
    'global-interceptor': [() => 'refuse', null, 'RangeError', 'outer', 1],
    'handling-filter': [fail(bad('handled')), filter(() => EMPTY)],
    'global-filter': [fail(new Expected())],
    'logging-filter': [fail(bad('logged')), filter(() => {}), 'RangeError', 'logged', 1],
    'async-logging-filter': [fail(bad('logged')), filter(async () => {}), 'RangeError', 'logged', 1],
    'returning-filter': [fail(bad('returned')), filter(async (error) => error), 'RangeError', 'returned', 1],
    'async-handling-filter': [fail(bad('handled')), filter(async () => EMPTY)],
    'guard-and-async-filter': [() => 1, behindGuard(async () => {}), 'RangeError', 'guard', 1],
    'guard-and-returning-filter': [() => 1, behindGuard((error) => error), 'RangeError', 'guard', 1],
    'guard-and-handling-filter': [() => 1, behindGuard(() => EMPTY)],
    validation: [fail(new BadRequestException(['no price', 'no item'])), null, 'BadRequestException', 'no price; no item', 2],
    'base-filter': [fail(bad('base')), UseFilters(new BaseRpcExceptionFilter()), 'RangeError', 'base', 1],
    'async-filter': [fail(bad('async')), filter(async (error) => throwError(() => error)), 'RangeError', 'async', 1],
    'http-filter': [fail(bad('http')), filter((_, host) => host.switchToHttp().getResponse().status(500)), 'RangeError', 'http', 1],
    'deciding-filter': [fail(new Error('first')), filter(() => throwError(() => bad('second'))), 'RangeError', 'second', 1],
  };

  @Controller()
  class Cases {}
  for (const [topic, [handler, decorator]] of Object.entries(cases)) {
    const method = { value: () => handler(), configurable: true };
    Object.defineProperty(Cases.prototype, topic, method);
    decorator?.(Cases.prototype, topic, method);
    EventPattern(topic)(Cases.prototype, topic, method);
  }

  @Injectable({ scope: Scope.REQUEST })
  class Tenant {
    constructor() {
      throw bad('no tenant');
    }
  }
  @Controller()
  class Scoped {
    constructor(@Inject(Tenant) readonly tenant: Tenant) {}
    @EventPattern('request-scope')
    handle() {}
  }

  const finished: string[] = [];
  @Controller()
  class Siblings {
    @EventPattern('siblings')
    first() {
      throw bad('sibling');
    }
    @EventPattern('siblings', MILLRACE_TRANSPORT)
    async second(@Payload() payload: string) {
      await new Promise(setImmediate);
      finished.push(payload);
    }
  }

  let failures;
  beforeAll(async () => {
    const providers = [Tenant, { provide: APP_FILTER, useClass: GlobalFilter }, { provide: APP_INTERCEPTOR, useValue: globalInterceptor }];
    const run = { retries: 1, retryBackoffMs: 1, partitionsConcurrentlyProcessed: 4, deadLetter: { topic: 'dead' } };
    const app = await microservice(rootModule(broker, 'errors', { controllers: [Cases, Scoped, Siblings], providers }, { run }));
    const topics = [...Object.keys(cases), 'request-scope', 'siblings'];
    await Promise.all(topics.map((topic) => app.get(Producer).send({ topic, value: 'lamp' })));
    await app.listen();
    await vi.waitUntil(() => subjects.length === 1, { timeout: 30_000 });
    await new Promise(setImmediate);
    subjects[0].error(bad('socket'));
    await Promise.all(topics.map((topic) => broker.waitForConsumed({ groupId: 'errors', topic })));
    await app.close();
    failures = (await broker.readRecords({ topic: 'dead' })).map(failureOf);
  });
  const failuresOf = (name: string) => failures.filter(({ topic }) => topic === name);

  test.each(Object.entries(cases))('reaches the run: %s', (topic, [, , exception, message, attempts]) => {
    expect(failuresOf(topic)).toEqual(exception === undefined ? [] : [{ topic, exception, message, attempts }]);
  });

  test('can come from a provider with request scope', () => {
    expect(failuresOf('request-scope')).toMatchObject([{ message: 'no tenant', attempts: 1 }]);
  });

  test('does not cancel another handler of the topic', () => {
    expect(failuresOf('siblings')).toMatchObject([{ message: 'sibling', attempts: 1 }]);
    expect(finished).toEqual(['lamp']);
  });
});

/** Starts an application whose only handler gets these values, and closes it when they are committed. Returns its dead letters. */
async function consume(topic: string, values, handler, { decorator = null, prepare = null, ...options } = {}) {
  @Controller()
  class One {
    @EventPattern(topic)
    handle(...parts) {
      return handler(...parts);
    }
  }
  decorator?.(One.prototype, 'handle', { value: One.prototype.handle });
  const run = { retries: 1, retryBackoffMs: 1, deadLetter: { topic: 'dead' } };
  const app = await microservice(rootModule(broker, topic, { controllers: [One] }, { run, ...options }));
  onTestFinished(() => app.close());
  prepare?.(app.get(MillraceServer));
  await Promise.all(values.map((value) => app.get(Producer).send({ topic, value })));
  logged.length = 0;
  await app.listen();
  await broker.waitForConsumed({ groupId: topic, topic });
  return (await broker.readRecords({ topic: 'dead' })).map(failureOf).filter((failure) => failure.topic === topic);
}

test.each([
  ['empty', () => EMPTY, 'committed'],
  ['async-empty', async () => EMPTY, 'committed'],
  ['nothing', () => {}, 'dead'],
  ['object', () => ({ status: 'error' }), 'dead'],
  ['null', () => null, 'dead'],
  ['async-object', async () => ({ status: 'error' }), 'dead'],
  ['observable', () => of({ status: 'error' }), 'dead'],
  ['observable-null', () => of(null), 'dead'],
  ['async-observable', async () => of(null), 'dead'],
  ['value-and-error', (error) => of(1).pipe(concatWith(throwError(() => error))), 'dead'],
])('only a filter that returns EMPTY commits a failed record: %s', async (name, handle, outcome) => {
  const letters = await consume(`filter-${name}`, ['lamp', 'desk'], fail(bad('no price')), { decorator: filter(handle) });
  expect(letters.map(({ message }) => message)).toEqual(outcome === 'dead' ? ['no price', 'no price'] : []);
});

test('a tracer gets the topic as the pattern, and its end hook runs in the context of its start hook, also after a failure', async () => {
  const traces = new AsyncLocalStorage<string>();
  const ended = [];
  const prepare = (server) => {
    server.setOnProcessingStartHook((_id, context, done) => traces.run(`${context.getPattern()} ${context.getMessage().offset}`, done));
    server.setOnProcessingEndHook(() => ended.push(traces.getStore()));
  };
  await consume('traced', ['lamp', 'poison'], (order) => order === 'poison' && fail(bad('poison'))(), { prepare });
  expect(ended).toEqual(['traced 0', 'traced 1']);
});

describe('parser', () => {
  test('gives handlers the bytes of a value that is not UTF-8', async () => {
    const bytes = Buffer.from('089601', 'hex');
    const received = [];
    await consume('mixed', [bytes, Buffer.from('{"a":"é"}'), Buffer.from('é')], (value) => received.push(value));
    expect(received).toEqual([bytes, { a: 'é' }, 'é']);
  });

  test('with keepBinary gives handlers the bytes', async () => {
    const values = [Buffer.from([255, 254, 1]), Buffer.from('{"a":1}')];
    const received = [];
    await consume('binary', values, (value) => received.push(value), { parser: { keepBinary: true } });
    expect(received).toEqual(values);
  });

  test('makes a dead letter of a record above maxMessageSize, without retries', async () => {
    const received = [];
    const letters = await consume('sized', ['wardrobe', 'lamp'], (value) => received.push(value), { parser: { maxMessageSize: 4 } });
    expect(letters).toMatchObject([{ message: expect.stringContaining('exceeds'), attempts: 1 }]);
    expect(received).toEqual(['lamp']);
  });
});

describe('startup', () => {
  @Controller()
  class Events {
    @EventPattern('events')
    handle() {}
  }
  async function start(metadata, options = {}) {
    const app = await microservice(rootModule(broker, 'startup', metadata, options));
    onTestFinished(() => app.close());
    await app.listen();
  }

  test('fails for a @MessagePattern that names our transport', async () => {
    @Controller()
    class Requests {
      @MessagePattern('total', MILLRACE_TRANSPORT)
      total() {}
    }
    await expect(start({ controllers: [Requests] })).rejects.toThrow(
      'Requests.total is not served by the Millrace transport: it has @MessagePattern, which needs Transport.KAFKA on @millrace/kafkajs',
    );
  });

  test('warns of each other handler that is not served', async () => {
    @Controller()
    class Others {
      @MessagePattern('total')
      total() {}
      @EventPattern('old', Transport.KAFKA)
      old() {}
      @EventPattern({ command: 'sum' })
      sum() {}
    }
    logged.length = 0;
    await start({ controllers: [Others] });
    expect(logged).toEqual([
      expect.stringMatching(/^Others.total is not served .*@MessagePattern.*MLR_UNSERVED_HANDLER/),
      expect.stringMatching(/^Others.old is not served .*it names Transport.KAFKA/),
      expect.stringMatching(/^Others.sum is not served .*not the name of a topic/),
      expect.stringMatching(/consumes nothing: it has no handler.*MLR_IDLE_SERVER/),
    ]);
  });

  test.each([
    [{ groupId: 'orders' }, "unknown option 'groupId'"],
    [{ client: undefined }, "option 'client' is missing"],
    [{ consumer: undefined }, 'the server needs the option consumer'],
    [{ consumer: {} }, 'groupId'],
    [{ run: { retries: -1 } }, 'retries'],
    [{ run: { partitionsConsumedConcurrently: 2 } }, 'use partitionsConcurrentlyProcessed'],
    [{ run: { eachBatch() {} } }, 'run.eachBatch is not supported'],
    [{ run: { stopAtEnd: true } }, 'run.stopAtEnd is not supported'],
    [{ run: { deadLetter: 'dead' } }, 'deadLetter: expected { topic'],
    [{ producer: { valueSerializer: {} } }, 'producer.valueSerializer is not supported'],
    [{ topics: ['orders'] }, 'topics[0]: expected a result of defineTopic'],
    [{ closeTimeoutMs: -1 }, 'MillraceModule: closeTimeoutMs=-1: expected a whole number'],
    [{ closeTimeoutMs: 1_000, run: { stopTimeoutMs: -1 } }, 'stopTimeoutMs=-1'],
    [{ parser: { keepbinary: true } }, "parser: unknown option 'keepbinary'"],
    [{ parser: { keepBinary: 'false' } }, 'expected true or false'],
    [{ onRunError: 'exit' }, 'onRunError: expected a function'],
  ])('fails for wrong options: %j, %s', async (options, message) => {
    await expect(start({ controllers: [Events] }, options)).rejects.toThrow(message);
  });

  test('fails for a second MillraceModule', async () => {
    const second = MillraceModule.forRoot({ client: { bootstrapServers: broker.bootstrapServers } });
    await expect(start({ imports: [second] })).rejects.toThrow('MillraceModule is imported more than once');
  });
});
