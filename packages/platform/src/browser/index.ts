/** The package in a browser (export condition `browser`): everything that needs nothing of Node.js. */
export type { Clock } from '../clock.js';
export { callTask, runSteps, type Compute, type Steps, type Task, type TaskCall } from '../compute.js';
export { FileError } from '../file-error.js';
export type { File, FileLock, Files, FileStat, OpenMode } from '../files.js';
export type { LogFields, Logger, LogLevel } from '../logger.js';
export { LogLinearHistogram } from '../histogram.js';
export type { HttpClient, HttpClientOptions, HttpRequest, HttpTls } from '../http-client/http-client.js';
export { httpClient } from '../http-client/browser-http-client.js';
export { countOf, Measurement, type Readings, sizeOf, sumOf } from '../measurement.js';
export type { Counter, Histogram, Meter, Metrics, MetricSample } from '../metrics.js';
export { metricsRegistry } from '../metrics-registry.js';
export type { Connection, ConnectionHandler, ConnectOptions, Listener, ListenerTls, ListenOptions, Network, Tls } from '../network.js';
export { NetworkError, TLS_FAILED, WRITE_HIGH_WATER_BYTES } from '../network.js';
export type { Platform } from '../platform.js';
export type { Random } from '../random.js';
export type { Timer, Timers } from '../timers.js';
export { browserLogger, browserPlatform } from './browser-platform.js';
export { GATEWAY_BOOTSTRAP, gatewayNetwork } from './gateway-network.js';
