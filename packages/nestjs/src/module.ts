/** The module that provides the server and the producer, and puts their start and end in order with the application's providers. */
import { Inject, type DynamicModule, type FactoryProvider, type ModuleMetadata } from '@nestjs/common';
import { DiscoveryModule, DiscoveryService, ModulesContainer } from '@nestjs/core';
import { prepareHandlers } from './handlers.js';
import { LostEvents } from './lost-events.js';
import { Producer, UnwrittenRecordsError } from './millrace.js';
import { checkModuleOptions, kafkaOf, platformOf, type MillraceModuleOptions } from './options.js';
import { MillraceServer } from './server.js';

export interface MillraceModuleAsyncOptions extends Pick<ModuleMetadata, 'imports'>, Pick<FactoryProvider, 'inject'> {
  useFactory: (...injected: never[]) => MillraceModuleOptions | Promise<MillraceModuleOptions>;
}

const optionsToken = Symbol('MillraceModuleOptions');

/** Import it once. It is global, so every module can inject `Producer` and `MillraceServer`. */
export class MillraceModule {
  static forRoot(options: MillraceModuleOptions): DynamicModule {
    return MillraceModule.forRootAsync({ useFactory: () => options });
  }

  static forRootAsync({ imports = [], inject = [], useFactory }: MillraceModuleAsyncOptions): DynamicModule {
    const checkedOptions = async (...injected: never[]): Promise<MillraceModuleOptions> => {
      const options = await useFactory(...injected);
      checkModuleOptions(options);
      return options;
    };
    return {
      module: MillraceModule,
      global: true,
      imports: [...imports, DiscoveryModule, RunModule],
      providers: [
        { provide: optionsToken, inject, useFactory: checkedOptions },
        { provide: Producer, inject: [optionsToken], useFactory: createProducer },
        { provide: MillraceServer, inject: [optionsToken, Producer, DiscoveryService, ModulesContainer], useFactory: createServer },
        ProducerCloser,
      ],
      exports: [Producer, MillraceServer],
    };
  }
}

/** Its hooks run last at startup, and first at shutdown: handlers run only while all providers are usable. */
class RunModule {
  readonly #server: MillraceServer;

  constructor(server: MillraceServer) {
    this.#server = server;
  }

  onApplicationBootstrap(): Promise<void> {
    return this.#server.onBootstrapped();
  }

  onModuleDestroy(): Promise<void> {
    return this.#server.close();
  }
}
Inject(MillraceServer)(RunModule, undefined, 0);

class ProducerCloser {
  readonly #producer: Producer;
  readonly #timeoutMs: number | undefined;
  readonly #lost: LostEvents;

  constructor(producer: Producer, options: MillraceModuleOptions) {
    this.#producer = producer;
    this.#timeoutMs = options.closeTimeoutMs;
    this.#lost = new LostEvents(platformOf(options), 'records of the injected Producer');
  }

  /** Lost records are left to the exit code. After a rejection, NestJS 11 would skip the remaining hooks, and NestJS 12 would only log it. */
  async onApplicationShutdown(): Promise<void> {
    try {
      await this.#producer.close(this.#timeoutMs === undefined ? {} : { timeoutMs: this.#timeoutMs });
    } catch (error) {
      if (!(error instanceof UnwrittenRecordsError)) throw error;
      this.#lost.add(error.count, error.cause);
    }
  }
}
Inject(Producer)(ProducerCloser, undefined, 0);
Inject(optionsToken)(ProducerCloser, undefined, 1);

function createProducer(options: MillraceModuleOptions): Producer {
  return kafkaOf(options).producer(options.producer);
}

function createServer(
  options: MillraceModuleOptions,
  producer: Producer,
  discovery: DiscoveryService,
  modules: ModulesContainer,
): MillraceServer {
  orderHooks(modules);
  return new MillraceServer(options, producer, prepareHandlers(discovery));
}

/**
 * NestJS shuts modules down in the order of their distance from the root module. An imported module would come after the root, whose
 * providers would then be destroyed while handlers run.
 */
function orderHooks(modules: ModulesContainer): void {
  const ours = [...modules.values()].filter(({ metatype }) => metatype === MillraceModule);
  if (ours.length > 1) throw new TypeError('MillraceModule is imported more than once: call forRoot only in the root module');
  for (const module of modules.values()) {
    if (module.metatype === RunModule) module.distance = -1;
    if (module.metatype === MillraceModule) module.distance = Number.POSITIVE_INFINITY;
  }
}
