import { Platform } from '@millrace/platform';
import { SourceConnector } from '@millrace/connect';
interface MirrorMakerOptions {
  readonly text: string;
  readonly targets?: readonly string[];
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly platform?: Platform;
}
interface RunningMirrorMaker extends AsyncDisposable {
  stop(): Promise<void>;
}
declare const mirrorCheckpoint: SourceConnector;
declare const mirrorHeartbeat: SourceConnector;
declare const mirrorSource: SourceConnector;
declare function startMirrorMaker(options: MirrorMakerOptions): Promise<RunningMirrorMaker>;
export type { MirrorMakerOptions };
export type { RunningMirrorMaker };
export { mirrorCheckpoint };
export { mirrorHeartbeat };
export { mirrorSource };
export { startMirrorMaker };
