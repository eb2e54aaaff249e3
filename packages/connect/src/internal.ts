/** What only Millrace's own packages need. It may change in any release. */
export { MILLRACE_VERSION } from '@millrace/config/internal/version';
export { connectorOptions, sinkOptions, sourceOptions } from './options/connector-options.js';
export { Plugins } from './plugins.js';
export { compareDecimals, plainText, withScale } from '@millrace/text/internal/decimal';
export { cutoffHeader, cutoffOf, type Cutoff } from './cutoff.js';
export { requireDecimal } from './data/decimal.js';
export { describeChange, fieldChanges, typeTextOf, type FieldChange } from './data/field-changes.js';
export { javaText } from './data/java-text.js';
export { replaceLongFractions } from './data/long-fractions.js';
export { isUnavailable } from './data/unavailable-value.js';
export { enforceRules } from './options/option-rules.js';
export { otherWorkerSettings } from './settings/other-settings.js';
export { distributedTable, standaloneTable, unknownWorkerSettings } from './settings/worker-settings.js';
export { startWorkerWithInternalApi } from './start-worker.js';
export { configWithPrefix, isAuto } from './options/option.js';
export { reportDamageTo } from './worker/damage-reports.js';
