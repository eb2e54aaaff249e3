/** Joins the pages of several processes into one. Prometheus' format requires that the samples of a family stand together. */

interface Family {
  /** By `HELP` and `TYPE`. */
  readonly comments: Map<string, string>;
  readonly samples: string[];
}

/** Each sample gets the label `label`, whose value is the key of its page. The keys must need no escaping. */
export function mergeMetrics(label: string, pages: ReadonlyMap<string, string>): string {
  const families = new Map<string, Family>();
  const familyOf = (name: string): Family => families.get(name) ?? families.set(name, { comments: new Map(), samples: [] }).get(name)!;
  for (const [value, page] of pages) {
    // The samples of a histogram have other names than their family, so the last comment decides.
    let family = familyOf('');
    for (const line of page.split('\n')) {
      const [, kind, name] = /^# (HELP|TYPE) (\S+)/.exec(line) ?? [];
      if (name !== undefined) (family = familyOf(name)).comments.set(kind!, line);
      else if (line !== '' && !line.startsWith('#')) family.samples.push(withLabel(line, label, value));
    }
  }
  const lines = [...families.values()].flatMap(({ comments, samples }) => [...comments.values(), ...samples]);
  return lines.map((line) => `${line}\n`).join('');
}

function withLabel(sample: string, label: string, value: string): string {
  const end = sample.search(/[{ ]/);
  const [name, rest] = [sample.slice(0, end), sample.slice(end)];
  if (!rest.startsWith('{')) return `${name}{${label}="${value}"}${rest}`;
  const others = rest.includes(`${label}="`) ? withoutLabel(rest.slice(1), label) : rest.slice(1);
  return `${name}{${label}="${value}"${others.startsWith('}') ? '' : ','}${others}`;
}

/** Rules and clients choose names of labels, and a sample with one name twice makes the whole page invalid. */
function withoutLabel(labels: string, label: string): string {
  const isTaken = (name: string): boolean => name.replace(/^(?:exported_)*/, '') === label;
  return labels.replaceAll(/(\w+)="(?:[^"\\]|\\.)*"/g, (pair, name: string) => (isTaken(name) ? `exported_${pair}` : pair));
}
