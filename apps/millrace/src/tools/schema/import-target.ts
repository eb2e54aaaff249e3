/** The writes of `schema import`. Only one scope at a time is in mode IMPORT, so even a process that is killed blocks no other. */
import { httpOf } from '@millrace/serde/internal';
import { RegistryError, type SchemaRegistryClient } from '@millrace/serde/registry';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { scopeName, scopePath, versionKey, type CopiedVersion, type ScopeSettings } from './registry-contents.js';

const NOT_PERMITTED = 42_205;

export class ImportTarget {
  readonly #client: SchemaRegistryClient;
  readonly #current: ReadonlyMap<string, ScopeSettings>;
  readonly #liftsOverride: boolean;
  /** The modes that `restoreModes` takes back, by scope. */
  readonly #temporary = new Map<string, string>();

  constructor(client: SchemaRegistryClient, current: ReadonlyMap<string, ScopeSettings>, mayLiftOverride: boolean) {
    this.#client = client;
    this.#current = current;
    this.#liftsOverride = mayLiftOverride && current.get('')?.mode === 'READONLY_OVERRIDE';
  }

  /** Without `force`, the mode IMPORT removes the soft-deleted versions of a subject. */
  clear(subject: string): Promise<void> {
    return this.#open(subject, false);
  }

  async configure({ scope, config }: ScopeSettings): Promise<void> {
    const removed = Object.fromEntries(Object.keys(this.#current.get(scope)?.config ?? {}).map((name) => [name, null]));
    const { compatibilityLevel: compatibility, ...members } = { ...removed, ...config };
    const path = scopePath('config', scope);
    const send = (): Promise<unknown> =>
      httpOf(this.#client).call(
        config === undefined ? { method: 'DELETE', path } : { method: 'PUT', path, body: { ...members, compatibility } },
      );
    try {
      await send();
    } catch (error) {
      // Only a read-only scope needs another mode for this.
      if (!(error instanceof RegistryError) || error.errorCode !== NOT_PERMITTED) throw error;
      await this.#open(scope);
      await send();
    }
  }

  async write(one: CopiedVersion): Promise<void> {
    const { subject, deleted = false, ...schema } = one;
    try {
      await this.#open(subject);
      await this.#client.importVersion(subject, schema);
      if (deleted) await this.#client.deleteVersion(subject, one.version);
    } catch (error) {
      throw new ToolError(`${versionKey(one)}: ${oneLine(error)}`);
    }
  }

  /** Records may still have the ID of a schema that was deleted permanently. They must not be decoded with a later schema. */
  async useUp(context: string, id: number): Promise<void> {
    const subject = `${context}millrace-import-${id}`;
    await this.#open(subject);
    await this.#client.importVersion(subject, { id, version: 1, schema: `{"type":"fixed","name":"Removed${id}","size":1}` });
    await this.#client.deleteSubject(subject);
    await this.#client.deleteSubject(subject, { permanent: true });
  }

  /** No other write may follow, because the mode may forbid it. */
  async setMode({ scope, mode }: ScopeSettings): Promise<void> {
    await this.restoreModes();
    await this.#client.updateMode(mode ?? null, scope || undefined, { force: true });
  }

  async restoreModes(): Promise<void> {
    for (const [scope, temporary] of [...this.#temporary].toReversed()) {
      const mode = this.#current.get(scope)?.mode ?? null;
      await this.#client.updateMode(mode, scope || undefined, { force: true }).catch((error: unknown) => {
        const remedy = `send PUT ${scopePath('mode', scope)} with ${JSON.stringify({ mode })}`;
        throw new ToolError(
          `${oneLine(error)}. The import may have left ${scopeName(scope)} in mode ${temporary}: ${remedy}, and import again.`,
        );
      });
      this.#temporary.delete(scope);
    }
  }

  async #open(scope: string, force: boolean = true): Promise<void> {
    if (this.#temporary.get(scope) === 'IMPORT') return;
    await this.restoreModes();
    // READONLY_OVERRIDE wins over the mode of a subject, and READONLY does not.
    if (this.#liftsOverride && scope !== '') await this.#setTemporary('', 'READONLY', true);
    await this.#setTemporary(scope, 'IMPORT', force);
  }

  async #setTemporary(scope: string, mode: string, force: boolean): Promise<void> {
    // A request whose response is lost may have set the mode.
    this.#temporary.set(scope, mode);
    try {
      await this.#client.updateMode(mode, scope || undefined, { force });
    } catch (error) {
      if (error instanceof RegistryError && !error.isUnavailable) this.#temporary.delete(scope);
      throw error;
    }
  }
}
