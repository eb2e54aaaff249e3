/** The options of `new Kafka()`, logins and logging. */
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { logLevel } from '../constants.js';

export interface KafkaConfig {
  /** `host:port` of some brokers. A function is called again when none of them can be reached. */
  brokers: string[] | BrokersFunction;
  clientId?: string;
  ssl?: ConnectionOptions | boolean;
  sasl?: SASLOptions | Mechanism;
  socketFactory?: ISocketFactory;
  /** Default 1000 ms. */
  connectionTimeout?: number;
  /** Default 10000 ms. */
  authenticationTimeout?: number;
  /** The client logs in again this long before its session ends. Default 10000 ms. */
  reauthenticationThreshold?: number;
  /** Default 30000 ms. */
  requestTimeout?: number;
  /** False turns `requestTimeout` off. */
  enforceRequestTimeout?: boolean;
  retry?: RetryOptions;
  logLevel?: logLevel;
  logCreator?: logCreator;
}

export type BrokersFunction = () => string[] | Promise<string[]>;

export interface RetryOptions {
  /** Default 5. */
  retries?: number;
  /** The first wait. Default 300 ms. */
  initialRetryTime?: number;
  /** Each wait is this many times the one before. Default 2. */
  multiplier?: number;
  /** The longest wait. Default 30000 ms. */
  maxRetryTime?: number;
  /** The fraction by which a wait varies at random. Default 0.2. */
  factor?: number;
  /** Decides whether a consumer starts again after its retries are used up. Default: it does. */
  restartOnFailure?: (error: Error) => Promise<boolean>;
}

export interface ISocketFactoryArgs {
  host: string;
  port: number;
  ssl: ConnectionOptions;
  onConnect: () => void;
}
export type ISocketFactory = (args: ISocketFactoryArgs) => Socket;

export type SASLOptions =
  | PasswordLogin<'plain'>
  | PasswordLogin<'scram-sha-256'>
  | PasswordLogin<'scram-sha-512'>
  | { mechanism: 'oauthbearer'; oauthBearerProvider: () => Promise<OauthbearerProviderResponse> }
  | { mechanism: 'aws'; authorizationIdentity: string; accessKeyId: string; secretAccessKey: string; sessionToken?: string };
export type PasswordLogin<Name> = { mechanism: Name; username: string; password: string };
export type SASLMechanism = SASLOptions['mechanism'];
export interface OauthbearerProviderResponse {
  value: string;
  extensions?: Record<string, string>;
}

/** A mechanism of the program's own. */
export type Mechanism = { mechanism: string; authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator };
export type Authenticator = { authenticate: () => Promise<void> };
export type AuthenticationProviderArgs = {
  host: string;
  port: number;
  logger: Logger;
  /** Sends one step of the login. */
  saslAuthenticate: <Result>(args: SaslAuthenticateArgs<Result>) => Promise<Result | void>;
};
/** The bytes of both directions begin with their length as int32. */
export type SaslAuthenticateArgs<Result> = { request: SaslAuthenticationRequest; response?: SaslAuthenticationResponse<Result> };
export type SaslAuthenticationRequest = { encode: () => Buffer | Promise<Buffer> };
export type SaslAuthenticationResponse<Result> = {
  decode: (bytes: Buffer) => Buffer | Promise<Buffer>;
  parse: (decoded: Buffer) => Result;
};

export type Logger = Record<'error' | 'warn' | 'info' | 'debug', (message: string, extra?: object) => void> & {
  namespace: (namespace: string, level?: logLevel) => Logger;
  setLogLevel: (level: logLevel) => void;
};
export type logCreator = (level: logLevel) => (entry: LogEntry) => void;
export interface LogEntry {
  namespace: string;
  level: logLevel;
  label: string;
  log: LoggerEntryContent;
}
export interface LoggerEntryContent {
  readonly timestamp: string;
  readonly message: string;
  [field: string]: Unchecked;
}

// oxlint-disable-next-line typescript/no-explicit-any -- Programs use these values without a check, and must still compile.
export type Unchecked = any;
