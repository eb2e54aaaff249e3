import { FileError, type Files, type Logger } from '@millrace/platform';

/** Only the owner of a file may set its time, and an SMB mount fixes the owner. A log works without that, so it must not go offline. */
export function trySetModified({ files, logger }: { readonly files: Files; readonly logger: Logger }, path: string, ms: number): void {
  try {
    files.setModified(path, ms);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    logger.debug('cannot set the time of a file', { error });
  }
}
