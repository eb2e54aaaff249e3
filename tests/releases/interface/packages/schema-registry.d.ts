import { AnySchema } from '@millrace/schema';
import { CompatibilityLevel } from '@millrace/schema';
import { ConfigProblem } from '@millrace/config';
import { Files } from '@millrace/platform';
import { Logger } from '@millrace/platform';
import { Md5 } from '@millrace/schema';
import { Metadata } from '@millrace/schema';
import { Platform } from '@millrace/platform';
import { RuleSet } from '@millrace/schema';
import { SchemaContent } from '@millrace/schema';
import { SchemaReference } from '@millrace/schema';
import { SchemaType } from '@millrace/schema';
import { Settings } from '@millrace/config';
import { SettingsInput } from '@millrace/config';
interface Association extends AssociationKey {
  readonly guid: string;
  readonly resourceId: string;
  readonly lifecycle: Lifecycle;
  readonly frozen: boolean;
  readonly createdAtMs?: number;
  readonly updatedAtMs?: number;
}
interface AssociationKey {
  readonly tenant: string;
  readonly resourceName: string;
  readonly resourceNamespace: string;
  readonly resourceType: string;
  readonly associationType: string;
  readonly subject: string;
}
interface AssociationRecord extends AssociationKey {
  readonly keytype: 'ASSOC';
  readonly value: Association | null;
}
interface ClearSubjectRecord {
  readonly keytype: 'CLEAR_SUBJECT';
  readonly subject: string;
  readonly value: Record<never, never> | null;
}
type CompatibilityPolicyName = 'STRICT' | 'LENIENT' | 'LOGICAL';
interface ConfigRecord {
  readonly keytype: 'CONFIG';
  readonly subject: string;
  readonly value: SubjectConfig | null;
}
declare class ContextIndex {
  readonly name: string;
  isDeclared: boolean;
  constructor(name: string);
  get maxId(): number;
  get isEmpty(): boolean;
  add(stored: StoredVersion): void;
  remove(stored: StoredVersion): void;
  withId(id: number): StoredVersion | undefined;
  withGuid(guid: string): StoredVersion | undefined;
  versionsOfId(id: number): StoredVersion[];
  versionsOf({ guid }: SchemaContent_2): StoredVersion[];
}
interface ContextRecord {
  readonly keytype: 'CONTEXT';
  readonly tenant: string;
  readonly context: string;
  readonly value: Record<never, never> | null;
}
type ContextType = 'AUTO' | 'CUSTOM' | 'NONE' | 'DEFAULT';
interface Decision<Response> {
  readonly records: readonly RegistryRecord[];
  readonly response: Response;
}
interface Dek extends DekKey {
  readonly encryptedKeyMaterial: string;
  readonly deleted: boolean;
  readonly writtenAtMs?: number;
}
type DekAlgorithm = (typeof dekAlgorithms)[number];
interface DekKey {
  readonly kekName: string;
  readonly subject: string;
  readonly algorithm: DekAlgorithm;
  readonly version: number;
}
interface DekRecord extends DekKey {
  readonly keytype: 'MILLRACE_DEK';
  readonly value: Dek | null;
}
interface DeleteSubjectRecord {
  readonly keytype: 'DELETE_SUBJECT';
  readonly subject: string;
  readonly value: {
    readonly version: number;
  } | null;
}
interface Election {
  start(listener: ElectionListener): void;
  stop(): Promise<void>;
}
interface ElectionListener {
  onElected(): void;
  onFollowing(leader: Identity | null): void;
}
interface EncodedRecord {
  readonly key: string;
  readonly value: string | null;
  readonly writer: string;
}
interface Exporter {
  readonly contextType: ContextType;
  readonly context?: string;
  readonly subjects: readonly string[];
  readonly subjectRenameFormat?: string;
  readonly kekRenameFormat?: string;
  readonly config: Readonly<Record<string, string>>;
}
interface ExporterDeletion {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly guid: string;
}
interface ExporterDeletionRecord extends ExporterDeletion {
  readonly keytype: 'MILLRACE_EXPORTER_DELETION';
  readonly value: Record<never, never> | null;
}
interface ExporterRecord {
  readonly keytype: 'MILLRACE_EXPORTER';
  readonly name: string;
  readonly value: Exporter | null;
}
type ExporterState = 'STARTING' | 'RUNNING' | 'PAUSED';
interface ExporterStatus {
  readonly state: ExporterState;
  readonly offset: number;
  readonly tsMs: number;
  readonly trace?: string;
}
interface ExporterStatusRecord {
  readonly keytype: 'MILLRACE_EXPORTER_STATUS';
  readonly name: string;
  readonly value: ExporterStatus | null;
}
interface ForgottenVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
}
interface Getter<Known extends string, Value> {
  <Name extends string>(name: Unresolved<Name> | Known): Value;
  <Name extends string>(name: Possible<Name, Known>): Value;
}
interface Identity {
  readonly host: string;
  readonly port: number;
  readonly scheme: 'http' | 'https';
  readonly isEligible: boolean;
  readonly isLeader: boolean;
  readonly publicKey?: string;
}
interface Kek {
  readonly name: string;
  readonly kmsType: string;
  readonly kmsKeyId: string;
  readonly kmsProps?: Readonly<Record<string, string>>;
  readonly doc?: string;
  readonly shared: boolean;
  readonly deleted: boolean;
  readonly writtenAtMs?: number;
}
interface KekRecord {
  readonly keytype: 'MILLRACE_KEK';
  readonly name: string;
  readonly value: Kek | null;
}
declare class KnownGuids {
  constructor(state: RegistryState);
  get(draft: SchemaDraft, isNormalized: boolean): string | undefined;
  set(draft: SchemaDraft, isNormalized: boolean, guid: string): void;
}
interface LeaderTask {
  start(): void;
  stop(): Promise<void>;
}
type Leadership = {
  readonly kind: 'self';
} | {
  readonly kind: 'other';
  readonly identity: Identity;
} | {
  readonly kind: 'unknown';
};
type Lifecycle = 'STRONG' | 'WEAK';
interface LoadedSettings {
  readonly settings: SchemaRegistrySettings;
  readonly topicConfigs: Readonly<Record<string, string>>;
  readonly roleLists: {
    readonly roles: string;
    readonly grants: string;
  };
  readonly warnings: readonly string[];
  readonly errors: readonly ConfigProblem[];
}
interface LogEntry {
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly writer: string | null;
}
interface LogReader {
  onEntries(entries: readonly LogEntry[], nextOffset: number): void;
  onRestart(): void;
}
type MayRead = (subject: string) => boolean;
type Mode = 'READWRITE' | 'READONLY' | 'READONLY_OVERRIDE' | 'IMPORT' | 'FORWARD';
interface ModeRecord {
  readonly keytype: 'MODE';
  readonly subject: string;
  readonly value: Mode | null;
}
type Names = Record<'boolean' | 'number' | 'string' | 'list', string>;
interface NoopRecord {
  readonly keytype: 'NOOP';
}
interface Operation {
  readonly timesOut: string;
  readonly fails: string;
  readonly forwards: string;
  readonly hasNoLeader?: string;
}
interface ParseOptions {
  readonly subject: string;
  readonly isNew: boolean;
}
declare class ParsedSchemas {
  readonly guids: KnownGuids;
  constructor(state: RegistryState, source: number | ParsedSchemas, mayRead?: MayRead);
  restrictedTo(mayRead: MayRead): ParsedSchemas;
  ofDraft(draft: SchemaDraft, options: ParseOptions): AnySchema;
  ofStored({ subject, content }: StoredVersion): AnySchema;
}
type Possible<Name, Known> = Name extends unknown ? ([
  Name & Known
] extends [
  never
] ? Known : Name) : never;
interface Registry {
  readonly state: RegistryState;
  readonly parsed: ParsedSchemas;
  readonly rules: RegistryRules;
}
declare class RegistryNode {
  readonly store: RegistryStore;
  readonly changes: SerialQueue;
  constructor(store: RegistryStore, election: Election, platform: Pick<Platform, 'logger' | 'timers'> | Logger);
  get registry(): Registry;
  get leadership(): Leadership;
  get isReady(): boolean;
  addLeaderTask(task: LeaderTask): void;
  load(timeoutMs: number): Promise<void>;
  elect(): Promise<void>;
  leaderKnown(timeoutMs: number): Promise<void>;
  write<Response>(operation: Operation, decide: (registry: Registry) => Decision<Response>): Promise<Response>;
  [Symbol.asyncDispose](): Promise<void>;
  stop(): Promise<void>;
}
type RegistryRecord = SchemaRecord | ConfigRecord | ModeRecord | DeleteSubjectRecord | ClearSubjectRecord | ContextRecord | NoopRecord | AssociationRecord | ExporterRecord | ExporterStatusRecord | ExporterDeletionRecord | KekRecord | DekRecord;
interface RegistryRules {
  readonly compatibilityLevel: CompatibilityLevel;
  readonly validateFields: boolean;
  readonly validateNewSchemas: boolean;
  readonly rejectsEmptySubject: boolean;
  readonly rejectsSensitiveMetadata?: boolean;
  readonly allowsModeChanges: boolean;
  readonly incompatibleCode: 409 | 40901;
}
declare class RegistryStartError extends Error {
  readonly name = "RegistryStartError";
}
declare class RegistryState {
  readonly configs: Map<string, SubjectConfig>;
  readonly modes: Map<string, Mode>;
  readonly associations: Map<string, Association>;
  readonly exporters: Map<string, Exporter>;
  readonly exporterStatuses: Map<string, ExporterStatus>;
  readonly exporterDeletions: Map<string, ExporterDeletion>;
  readonly keks: Map<string, Kek>;
  readonly deks: Map<string, Dek>;
  readonly forgotten: Map<string, ForgottenVersion>;
  constructor(hash?: Md5);
  versions(subject: string): readonly StoredVersion[];
  version(subject: string, version: number): StoredVersion | undefined;
  latest(subject: string): StoredVersion | undefined;
  get subjects(): readonly string[];
  get contexts(): readonly string[];
  get contextIndexes(): Iterable<ContextIndex>;
  context(name: string): ContextIndex | undefined;
  referrersOf(subject: string, version: number): readonly StoredVersion[];
  get counts(): {
    subjects: number;
    versions: number;
    contents: number;
  };
  get revision(): number;
  guidOf(content: SchemaContent): string;
  replay(record: RegistryRecord, writtenAtMs: number): void;
}
declare class RegistryStore {
  constructor(options: RegistryStoreOptions);
  get registry(): Registry;
  get position(): number;
  get startMs(): number;
  get mayLead(): boolean;
  watch(listener: () => void): void;
  start(timeoutMs: number): Promise<void>;
  reachEnd(timeoutMs: number): Promise<void>;
  catchUp(): Promise<void>;
  lead(): void;
  follow(): void;
  write<Response>(operation: Operation, decide: (registry: Registry) => Decision<Response>): Promise<Response>;
  close(): Promise<void>;
}
interface RegistryStoreOptions {
  readonly log: SchemaLog;
  readonly platform: Pick<Platform, 'timers' | 'random' | 'logger' | 'clock'>;
  readonly rules: RegistryRules;
  readonly parsedSchemas: number;
  readonly timeoutMs: number;
  readonly hash?: Md5;
}
interface RunningRegistry extends AsyncDisposable {
  readonly url: string;
  readonly node: RegistryNode;
  stop(): Promise<void>;
}
interface SchemaContent_2 {
  readonly guid: string;
  readonly schemaType: SchemaType;
  readonly schema: string;
  readonly references: readonly SchemaReference[];
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
}
interface SchemaDraft {
  readonly schema: string;
  readonly schemaType: string;
  readonly references: readonly SchemaReference[];
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
}
interface SchemaLog {
  read(reader: LogReader): void;
  endOffset(): Promise<number>;
  append(records: readonly EncodedRecord[], timeoutMs: number): Promise<WrittenRecord[]>;
  close(): Promise<void>;
}
interface SchemaRecord {
  readonly keytype: 'SCHEMA';
  readonly subject: string;
  readonly version: number;
  readonly value: SchemaValue | null;
}
interface SchemaRegistryNames {
  boolean: 'associations.enable' | 'compression.enable' | 'kafkastore.enable.metrics.push' | 'kafkastore.sasl.oauthbearer.assertion.claim.jti.include' | 'kafkastore.sasl.oauthbearer.header.urlencode' | 'kafkastore.topic.skip.validation' | 'leader.election.sticky' | 'leader.eligibility' | 'millrace.authentication.certificate.identity' | 'millrace.legacy.responses' | 'mode.mutability' | 'oauthbearer.allow.unverified.audience' | 'oauthbearer.allow.unverified.issuer' | 'schema.reject.empty.subject' | 'schema.validate.fields' | 'schema.validate.new.schemas' | 'size.limit.filter.enabled' | 'ssl.client.auth';
  number: 'context.search.default.limit' | 'context.search.max.limit' | 'host.port' | 'kafkagroup.heartbeat.interval.ms' | 'kafkagroup.rebalance.timeout.ms' | 'kafkagroup.session.timeout.ms' | 'kafkastore.connections.max.idle.ms' | 'kafkastore.init.timeout.ms' | 'kafkastore.max.request.size' | 'kafkastore.metadata.max.age.ms' | 'kafkastore.reconnect.backoff.max.ms' | 'kafkastore.reconnect.backoff.ms' | 'kafkastore.request.timeout.ms' | 'kafkastore.retry.backoff.max.ms' | 'kafkastore.retry.backoff.ms' | 'kafkastore.sasl.login.connect.timeout.ms' | 'kafkastore.sasl.login.read.timeout.ms' | 'kafkastore.sasl.login.retry.backoff.max.ms' | 'kafkastore.sasl.login.retry.backoff.ms' | 'kafkastore.sasl.oauthbearer.assertion.claim.exp.seconds' | 'kafkastore.sasl.oauthbearer.assertion.claim.nbf.seconds' | 'kafkastore.socket.connection.setup.timeout.max.ms' | 'kafkastore.socket.connection.setup.timeout.ms' | 'kafkastore.timeout.ms' | 'kafkastore.topic.replication.factor' | 'leader.connect.timeout.ms' | 'leader.read.timeout.ms' | 'max.request.body.size' | 'oauthbearer.clock.skew.seconds' | 'oauthbearer.http.connect.timeout.ms' | 'oauthbearer.http.read.timeout.ms' | 'oauthbearer.jwks.endpoint.refresh.ms' | 'oauthbearer.jwks.endpoint.retry.backoff.max.ms' | 'oauthbearer.jwks.endpoint.retry.backoff.ms' | 'oauthbearer.proxy.port' | 'request.timeout.ms' | 'schema.cache.size' | 'schema.search.default.limit' | 'schema.search.max.limit' | 'subject.search.default.limit' | 'subject.search.max.limit' | 'subject.version.search.default.limit' | 'subject.version.search.max.limit';
  string: 'access.control.allow.methods' | 'access.control.allow.origin' | 'authentication.method' | 'authentication.realm' | 'host.name' | 'inter.instance.protocol' | 'kafkastore.client.id' | 'kafkastore.sasl.jaas.config' | 'kafkastore.sasl.login.callback.handler.class' | 'kafkastore.sasl.mechanism' | 'kafkastore.sasl.oauthbearer.assertion.algorithm' | 'kafkastore.sasl.oauthbearer.assertion.claim.aud' | 'kafkastore.sasl.oauthbearer.assertion.claim.iss' | 'kafkastore.sasl.oauthbearer.assertion.claim.sub' | 'kafkastore.sasl.oauthbearer.assertion.file' | 'kafkastore.sasl.oauthbearer.assertion.private.key.file' | 'kafkastore.sasl.oauthbearer.assertion.private.key.passphrase' | 'kafkastore.sasl.oauthbearer.assertion.template.file' | 'kafkastore.sasl.oauthbearer.client.credentials.client.id' | 'kafkastore.sasl.oauthbearer.client.credentials.client.secret' | 'kafkastore.sasl.oauthbearer.jwt.retriever.class' | 'kafkastore.sasl.oauthbearer.scope' | 'kafkastore.sasl.oauthbearer.token.endpoint.url' | 'kafkastore.security.protocol' | 'kafkastore.ssl.endpoint.identification.algorithm' | 'kafkastore.ssl.key.password' | 'kafkastore.ssl.keystore.certificate.chain' | 'kafkastore.ssl.keystore.key' | 'kafkastore.ssl.keystore.location' | 'kafkastore.ssl.keystore.password' | 'kafkastore.ssl.keystore.type' | 'kafkastore.ssl.truststore.certificates' | 'kafkastore.ssl.truststore.location' | 'kafkastore.ssl.truststore.password' | 'kafkastore.ssl.truststore.type' | 'kafkastore.topic' | 'metadata.encoder.secret' | 'millrace.authentication.users.file' | 'millrace.incompatible.error.code' | 'millrace.log.level' | 'oauthbearer.expected.issuer' | 'oauthbearer.groups.claim.name' | 'oauthbearer.jwks.endpoint.url' | 'oauthbearer.proxy.host' | 'oauthbearer.ssl.cipher.suites' | 'oauthbearer.ssl.enabled.protocols' | 'oauthbearer.ssl.endpoint.identification.algorithm' | 'oauthbearer.ssl.key.password' | 'oauthbearer.ssl.keystore.certificate.chain' | 'oauthbearer.ssl.keystore.key' | 'oauthbearer.ssl.keystore.location' | 'oauthbearer.ssl.keystore.password' | 'oauthbearer.ssl.keystore.type' | 'oauthbearer.ssl.truststore.certificates' | 'oauthbearer.ssl.truststore.location' | 'oauthbearer.ssl.truststore.password' | 'oauthbearer.ssl.truststore.type' | 'oauthbearer.sub.claim.name' | 'password.encoder.secret' | 'schema.compatibility.level' | 'schema.registry.group.id' | 'schema.registry.inter.instance.protocol' | 'ssl.client.authentication' | 'ssl.endpoint.identification.algorithm' | 'ssl.key.password' | 'ssl.keystore.location' | 'ssl.keystore.password' | 'ssl.keystore.type' | 'ssl.truststore.location' | 'ssl.truststore.password' | 'ssl.truststore.type';
  list: 'authentication.roles' | 'inter.instance.headers.whitelist' | 'kafkastore.bootstrap.servers' | 'kafkastore.ssl.cipher.suites' | 'kafkastore.ssl.enabled.protocols' | 'listeners' | 'millrace.authorization.grants' | 'oauthbearer.expected.audience' | 'rest.servlet.initializor.classes' | 'ssl.cipher.suites' | 'ssl.enabled.protocols';
}
type SchemaRegistrySettings = TypedSettings<SchemaRegistryNames>;
interface SchemaValue {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly schemaType: SchemaType;
  readonly references: readonly SchemaReference[];
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
  readonly schema: string;
  readonly deleted: boolean;
}
declare class SerialQueue {
  constructor(maxWaiting: number);
  run<Result>(task: () => Promise<Result>): Promise<Result>;
}
interface SettingsSources {
  readonly text?: string;
  readonly file?: string;
  readonly properties?: SettingsInput;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly overrides?: readonly string[];
}
interface StartRegistryOptions extends SettingsSources {
  readonly bootstrapServers?: string | readonly string[];
  readonly platform?: Platform;
  readonly signal?: AbortSignal;
}
interface StoredVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly content: SchemaContent_2;
  readonly deleted: boolean;
  readonly writtenAtMs: number;
}
interface SubjectConfig {
  readonly alias?: string;
  readonly aliasForDeks?: string;
  readonly normalize?: boolean;
  readonly validateFields?: boolean;
  readonly validateNewSchemas?: boolean;
  readonly validateRules?: boolean;
  readonly compatibilityLevel?: CompatibilityLevel;
  readonly compatibilityPolicy?: CompatibilityPolicyName;
  readonly compatibilityGroup?: string;
  readonly defaultMetadata?: Metadata;
  readonly overrideMetadata?: Metadata;
  readonly defaultRuleSet?: RuleSet;
  readonly overrideRuleSet?: RuleSet;
}
interface TypedSettings<Of extends Names> extends Settings {
  isGiven: Getter<Of[keyof Names], boolean>;
  boolean: Getter<Of['boolean'], boolean>;
  int: Getter<Of['number'], number>;
  intOrNull: Getter<Of['number'], number | null>;
  long: Getter<Of['number'], number>;
  longOrNull: Getter<Of['number'], number | null>;
  double: Getter<Of['number'], number>;
  string: Getter<Of['string'], string>;
  stringOrNull: Getter<Of['string'], string | null>;
  list: Getter<Of['list'], readonly string[]>;
  listOrNull: Getter<Of['list'], readonly string[] | null>;
  text: Getter<Of[keyof Names], string | null>;
}
type Unresolved<Name> = Name & {
  open: unknown;
  literal: never;
}[Name extends unknown ? (string extends Name ? 'open' : 'literal') : never];
declare class Users {
  private constructor();
  static parse(text: string, warn?: (message: string) => void): Users;
  login(authorization: string | undefined): Promise<ReadonlySet<string> | null>;
  rolesOf(name: string): ReadonlySet<string>;
}
interface WrittenRecord {
  readonly offset: number;
  readonly timestampMs: number;
}
declare const dekAlgorithms: readonly [
  'AES128_GCM',
  'AES256_GCM',
  'AES256_SIV'
];
declare function hashPassword(password: string, salt: Uint8Array): Promise<string>;
declare function loadSettings(sources: SettingsSources, files?: Files): LoadedSettings;
declare function startRegistry(options: StartRegistryOptions): Promise<RunningRegistry>;
export type { Leadership };
export type { LoadedSettings };
export { RegistryNode };
export { RegistryStartError };
export type { RunningRegistry };
export type { SettingsSources };
export type { StartRegistryOptions };
export { loadSettings };
export { startRegistry };
export { Users as './users Users' };
export { hashPassword as './users hashPassword' };
