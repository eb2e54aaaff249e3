import { MillraceClient, MillraceModule, MillraceServer } from '@millrace/nestjs';
import { type INestApplication, Module } from '@nestjs/common';
import { APP_PIPE, NestFactory } from '@nestjs/core';
import { ClientsModule } from '@nestjs/microservices';
import { TerminusModule } from '@nestjs/terminus';
import { validation } from './checks.js';
import { HealthController } from './health.js';
import { Ledger } from './ledger.js';
import { OrdersController } from './orders.js';

// A function reads the variable when an application starts, so a test can set it after its imports.
const kafka = () => ({ client: { bootstrapServers: process.env['KAFKA_BROKERS'] ?? 'localhost:9092' }, closeTimeoutMs: 3_000 });

@Module({
  imports: [
    MillraceModule.forRootAsync({
      useFactory: () => ({
        ...kafka(),
        consumer: { groupId: 'billing' },
        run: {
          retries: 1000, // survives an outage of about 8 hours
          handlerTimeoutMs: 30_000,
          stopTimeoutMs: 8_000,
          deadLetter: { topic: 'billing.dead' },
        },
      }),
    }),
    ClientsModule.registerAsync([{ name: 'EVENTS', useFactory: () => ({ customClass: MillraceClient, options: kafka() }) }]),
    TerminusModule,
  ],
  controllers: [OrdersController, HealthController],
  providers: [Ledger, { provide: APP_PIPE, useValue: validation }],
})
export class ShopModule {}

export async function startShop(port: number): Promise<INestApplication> {
  const app = await NestFactory.create(ShopModule);
  app.connectMicroservice({ strategy: app.get(MillraceServer) }, { inheritAppConfig: true });
  app.enableShutdownHooks();
  await app.startAllMicroservices();
  await app.listen(port, '127.0.0.1');
  return app;
}
