import { RemoteStore } from '@millrace/remote-storage';
import { StoreSettings } from '@millrace/remote-storage';
declare function createRemoteStore(settings: StoreSettings): RemoteStore;
export { createRemoteStore };
