/** A remote store in a directory that all brokers share, such as an NFS mount. A key is a path below it. */
import type { Files } from '@millrace/platform';
import { makeDurableDirectoryAsync } from '@millrace/storage/tiering';
import type { ObjectContent, RemoteStore, StoreSettings } from './remote-store.js';

const STEP_BYTES = 1_048_576;
const PARTIAL_SUFFIX = '.partial';

/** @throws Error if `storage.root` is not a directory. It is not created, because a missing mount would then go unnoticed. */
export function fileSystemStore(files: Files, settings: StoreSettings): RemoteStore {
  const root = settings.string('storage.root');
  if (files.stat(root)?.isDirectory !== true)
    throw settings.invalid('storage.root', 'a directory that exists, below the mount point of the shared volume');
  return {
    async put(key, content) {
      const path = `${root}/${key}`;
      const directory = path.slice(0, path.lastIndexOf('/'));
      if (!files.exists(root)) throw new Error(`${root}: no such file or directory`);
      // A directory that exists may come from another call, whose syncs are still under way.
      await makeDurableDirectoryAsync(files, directory);
      await write(files, path + PARTIAL_SUFFIX, content);
      files.rename(path + PARTIAL_SUFFIX, path);
      await files.syncDirectoryAsync(directory);
    },
    async get(key, range) {
      const file = files.open(`${root}/${key}`, 'read');
      try {
        const bytes = new Uint8Array(range?.length ?? file.size());
        return bytes.subarray(0, bytes.length === 0 ? 0 : await file.read(bytes, 0, bytes.length, range?.position ?? 0));
      } finally {
        file.close();
      }
    },
    async delete(key) {
      await files.remove(`${root}/${key}${PARTIAL_SUFFIX}`);
      await files.remove(`${root}/${key}`);
    },
    close() {},
  };
}

async function write(files: Files, path: string, content: ObjectContent): Promise<void> {
  const file = files.open(path, 'truncate');
  try {
    for (let position = 0; position < content.size; position += STEP_BYTES) {
      const bytes = await content.read(position, Math.min(STEP_BYTES, content.size - position));
      for (let done = 0; done < bytes.length;) done += await file.write(bytes, done, bytes.length - done, position + done);
    }
    await file.sync();
  } finally {
    file.close();
  }
}
