import { startShop } from './shop';

void startShop(Number(process.env['PORT'] ?? 3000));
