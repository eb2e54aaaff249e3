/** Names of earlier releases, which programs may still import. */
import { defaultGroupConfig, type GroupConfig } from './group/group-config.js';
import type { CoordinatorResponse } from './coordinator-core.js';

/** @deprecated Use `defaultGroupConfig`. */
export const DEFAULT_GROUP_CONFIG: GroupConfig = defaultGroupConfig;
/** @deprecated Use `CoordinatorResponse`. */
export type Answer = CoordinatorResponse;
