/** State that belongs to the address of a page, so that a link shows the same. */
import { navigate, useSearch } from 'wouter/use-browser-location';

type Changes = Readonly<Record<string, string | null>>;

/** Marks an entry of the history that differs from the one before only by its open record. */
const OPENED = 'opened';

/** An empty value is left out of the address. */
export function useAddressState(): [Readonly<Record<string, string>>, (changes: Changes) => void] {
  return [Object.fromEntries(new URLSearchParams(useSearch())), (changes) => navigate(addressWith(changes), { replace: true })];
}

/** On a phone the record covers its list, so the browser's Back must close it. */
export function openRecord(record: string): void {
  const isOpen = new URLSearchParams(location.search).has('record');
  navigate(addressWith({ record }), { replace: isOpen, state: isOpen ? (history.state as unknown) : OPENED });
}

export function closeRecord(): void {
  const isOwnEntry = history.state === OPENED;
  // Going back takes a moment, in which a second call must not leave the list.
  navigate(addressWith({ record: null }), { replace: true });
  if (isOwnEntry) history.back();
}

function addressWith(changes: Changes): string {
  // Read again: several changes may come in one turn.
  const next = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value === null || value === '') next.delete(name);
    else next.set(name, value);
  }
  const query = next.toString();
  return query === '' ? location.pathname : `${location.pathname}?${query}`;
}
