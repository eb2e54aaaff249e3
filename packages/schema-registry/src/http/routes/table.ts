/** All requests that the server serves and /openapi.json describes. */
import type { Route } from '../route.js';
import { associationRoutes } from './associations.js';
import { compatibilityRoutes } from './compatibility.js';
import { configRoutes } from './config.js';
import { contextRoutes } from './contexts.js';
import { dekRegistryRoutes } from './dek-registry.js';
import { exporterRoutes } from './exporters.js';
import { modeRoutes } from './mode.js';
import { schemaRoutes } from './schemas.js';
import { scopeRoutes } from './scopes.js';
import { serverRoutes } from './server-metadata.js';
import { subjectRoutes } from './subjects.js';
import { versionRoutes } from './versions.js';

export const routes: readonly Route[] = [
  ...serverRoutes,
  ...subjectRoutes,
  ...versionRoutes,
  ...schemaRoutes,
  ...compatibilityRoutes,
  ...configRoutes,
  ...modeRoutes,
  ...contextRoutes,
  ...scopeRoutes,
  ...associationRoutes,
  ...exporterRoutes,
  ...dekRegistryRoutes,
];
