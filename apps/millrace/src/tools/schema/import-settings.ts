/** Plans the configs and modes that `schema import` copies. */
import { isDeepStrictEqual } from 'node:util';
import type { Change } from '../apply/section.js';
import { ALL_CONTEXTS, contextScopeOf, scopeName, type ScopeSettings } from './registry-contents.js';
import type { SchemaCall } from './schema-call.js';

/** @param others the registry's subjects that are not in the file */
export function wantedSettings(
  call: SchemaCall,
  settings: readonly ScopeSettings[],
  current: ReadonlyMap<string, ScopeSettings>,
  others: readonly string[],
): ScopeSettings[] {
  const { flags, io } = call;
  const allowed = flags.replaceSettings ? settings : settings.map((one) => keepingOwn(call, one, current));
  return allowed.filter(({ scope, config, mode }) => {
    const old = current.get(scope);
    if (old === undefined || (isDeepStrictEqual(config, old.config) && mode === old.mode)) return false;
    const other = others.find((subject) => scope === ALL_CONTEXTS || scope === contextScopeOf(subject));
    if (other !== undefined)
      io.err(
        `Warning: ${scopeName(scope)} keeps its settings, because they also apply to ${other}, which is not in the file. The file has ${JSON.stringify({ config, mode })}.`,
      );
    return other === undefined;
  });
}

export function configChange({ scope, config }: ScopeSettings, old: ScopeSettings): Change {
  const warnings = [
    ...(config?.['compatibilityLevel'] === 'NONE' ? ['this turns off compatibility checks'] : []),
    ...(scope === ALL_CONTEXTS && config !== undefined
      ? ["this overrides the server's schema.compatibility.level, also after a restart"]
      : []),
  ];
  const detail = `${JSON.stringify(old.config) ?? 'none'} -> ${JSON.stringify(config) ?? 'none'}`;
  return { action: 'update', resource: `config of ${scopeName(scope)}`, detail, warning: warnings.join(', and ') || undefined };
}

export function modeChange({ scope, mode }: ScopeSettings, old: ScopeSettings): Change {
  return { action: 'update', resource: `mode of ${scopeName(scope)}`, detail: `${old.mode ?? 'none'} -> ${mode ?? 'none'}` };
}

/** Takes the file's config only where the registry has none. It takes no mode, which could block or allow registrations. */
function keepingOwn({ io }: SchemaCall, copied: ScopeSettings, current: ReadonlyMap<string, ScopeSettings>): ScopeSettings {
  const { scope } = copied;
  const old = current.get(scope);
  if (old === undefined) return copied;
  const warn = (kept: string, inFile: string = 'none'): void =>
    io.err(`Warning: ${scopeName(scope)} keeps ${kept}, but the file has ${inFile}. To copy that, use --replace-settings.`);
  // A config of a context would hide the one for all contexts.
  const isHiding = scope === contextScopeOf(scope) && copied.config !== undefined;
  const own = ownConfig(old) ?? (isHiding ? ownConfig(current.get(ALL_CONTEXTS)) : undefined);
  if (own !== undefined && !isDeepStrictEqual(own, copied.config)) warn(`the config ${JSON.stringify(own)}`, JSON.stringify(copied.config));
  if ((old.mode ?? 'READWRITE') !== (copied.mode ?? 'READWRITE'))
    warn(old.mode === undefined ? 'its mode' : `the mode ${old.mode}`, copied.mode);
  return { scope, config: own === undefined ? copied.config : old.config, mode: old.mode };
}

/** The widest scope shows the default level even if nobody has set one. */
function ownConfig(settings: ScopeSettings | undefined): ScopeSettings['config'] {
  const isDefault = settings?.scope === ALL_CONTEXTS && isDeepStrictEqual(settings.config, { compatibilityLevel: 'BACKWARD' });
  return isDefault ? undefined : settings?.config;
}
