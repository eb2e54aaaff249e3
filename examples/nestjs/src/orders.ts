import { Controller, type INestMicroservice, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, MessagePattern, type MicroserviceOptions, Payload, Transport } from '@nestjs/microservices';

@Controller()
export class OrdersController {
  private readonly totals = new Map<string, number>();

  @EventPattern('order.placed')
  placed(@Payload() order: { customer: string; price: number }): void {
    this.totals.set(order.customer, this.total(order.customer) + order.price);
  }

  @MessagePattern('order.total')
  total(@Payload() customer: string): number {
    return this.totals.get(customer) ?? 0;
  }
}

@Module({ controllers: [OrdersController] })
class OrdersModule {}

export async function startOrders(brokers: string[]): Promise<INestMicroservice> {
  const app = await NestFactory.createMicroservice<MicroserviceOptions>(OrdersModule, {
    transport: Transport.KAFKA,
    options: { client: { brokers }, consumer: { groupId: 'orders' } },
  });
  await app.listen();
  return app;
}
