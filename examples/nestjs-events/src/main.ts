import { startShop } from './shop';

void startShop(process.env['KAFKA_BROKERS'] ?? 'localhost:9092', Number(process.env['PORT'] ?? 3000));
