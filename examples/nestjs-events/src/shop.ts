import { MillraceClient, MillraceModule, MillraceServer } from '@millrace/nestjs';
import { type INestApplication, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientsModule } from '@nestjs/microservices';
import { TerminusModule } from '@nestjs/terminus';
import { HealthController } from './health';
import { Ledger } from './ledger';
import { OrdersController } from './orders';

export async function startShop(bootstrapServers: string, port: number): Promise<INestApplication> {
  @Module({
    imports: [
      MillraceModule.forRoot({
        client: { bootstrapServers },
        consumer: { groupId: 'billing', autoOffsetReset: 'earliest' },
        run: { retries: 3, handlerTimeoutMs: 30_000, deadLetter: { topic: 'billing.dead' } },
      }),
      ClientsModule.register([{ name: 'EVENTS', customClass: MillraceClient, options: { client: { bootstrapServers } } }]),
      TerminusModule,
    ],
    controllers: [OrdersController, HealthController],
    providers: [Ledger],
  })
  class ShopModule {}

  const app = await NestFactory.create(ShopModule);
  app.connectMicroservice({ strategy: app.get(MillraceServer) }, { inheritAppConfig: true });
  app.enableShutdownHooks();
  await app.startAllMicroservices();
  await app.listen(port, '127.0.0.1');
  return app;
}
