/** A service whose handler needs a pool that closes in `onModuleDestroy`. Arguments: the broker, the topic and group, and the kind of application. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { Controller, Inject, Injectable } from '@nestjs/common';
import { ClientsModule, EventPattern, Payload } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';
import { MillraceClient, Producer } from '../src/index.js';
import { hybrid, microservice, rootModule } from './application.js';

const [bootstrapServers, name, kind] = process.argv.slice(2);

@Injectable()
class Pool {
  isOpen = true;
  constructor(@Inject(Producer) readonly producer: Producer) {}
  onModuleDestroy() {
    this.isOpen = false;
  }
  async onApplicationShutdown() {
    await this.producer.send({ topic: `${name}.out`, value: 'farewell' });
  }
}

@Controller()
class Orders {
  constructor(
    @Inject(Pool) readonly pool: Pool,
    @Inject('events') readonly events: MillraceClient,
  ) {}

  @EventPattern(name)
  async handle(@Payload() order: string) {
    if (order === 'poison') throw new Error('cannot process poison');
    const signalled = once(process, 'SIGTERM');
    console.log('handling');
    await signalled;
    // A shutdown that does not wait for this handler closes the pool meanwhile.
    await setTimeout(200);
    if (!this.pool.isOpen) throw new Error('the pool is closed');
    await lastValueFrom(this.events.emit(`${name}.out`, order));
  }
}

const imports = [ClientsModule.register([{ name: 'events', customClass: MillraceClient, options: { client: { bootstrapServers } } }])];
const run = kind === 'failing' ? { retries: 0 } : { retries: 0, deadLetter: { topic: `${name}.out` } };
const root = rootModule({ bootstrapServers }, name, { imports, controllers: [Orders], providers: [Pool] }, { run });
if (kind === 'microservice') {
  await (await microservice(root)).enableShutdownHooks().listen();
} else {
  const app = (await hybrid(root)).enableShutdownHooks();
  await app.startAllMicroservices();
  await app.listen(0, '127.0.0.1');
}
