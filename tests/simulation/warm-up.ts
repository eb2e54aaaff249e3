/** Loads modules that are otherwise loaded on first use, because that takes real time while the simulation continues. */
import { apiTable, loadBalancing, loadTieredStorage } from '@millrace/broker/internal';
import { codecByName, ensureCodec } from '@millrace/protocol/internal';

export async function warmUp(): Promise<void> {
  for (const api of apiTable) await api.load();
  await loadBalancing();
  await loadTieredStorage();
  for (const name of ['gzip', 'snappy', 'lz4', 'zstd']) await ensureCodec(codecByName(name)!.id);
}
