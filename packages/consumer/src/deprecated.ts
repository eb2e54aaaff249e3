/** Names of earlier releases, which programs may still import. */
export type { OffsetAnswer } from '@millrace/network-client';
