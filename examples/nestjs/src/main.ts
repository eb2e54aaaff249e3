import { startOrders } from './orders';

void startOrders((process.env['KAFKA_BROKERS'] ?? 'localhost:9092').split(',')).then((app) => app.enableShutdownHooks());
