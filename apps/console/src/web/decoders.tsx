/** The choice of how keys and values are read. It is in the address, and this browser remembers it for each topic. */
import { useState } from 'react';
import { type Decoder, decoders } from '../api.js';
import { useAddressState } from './address.js';

export type Decoders = Readonly<Record<'keyAs' | 'valueAs', Decoder>>;

const names: Readonly<Record<Decoder, string>> = {
  auto: 'automatic',
  text: 'text',
  json: 'JSON',
  int32: '32-bit integer',
  int64: '64-bit integer',
  double: 'double',
  uuid: 'UUID',
  'time-window': 'time window',
  'session-window': 'session window',
  hex: 'hex',
  msgpack: 'MessagePack',
};

export function useDecoders(topic: string): [Decoders, (part: keyof Decoders, decoder: Decoder) => void] {
  const [address, setAddress] = useAddressState();
  const itemOf = (part: keyof Decoders): string => `millrace ${part} ${topic}`;
  const [remembered, setRemembered] = useState(() => ({ keyAs: stored(itemOf('keyAs')), valueAs: stored(itemOf('valueAs')) }));
  // An address with a search or a decoder may be somebody's link, which must show what they saw.
  const isLink = ['keyAs', 'valueAs', 'text', 'key', 'header', 'expression'].some((name) => name in address);
  const decoderOf = (part: keyof Decoders): Decoder => decoders.find((name) => name === (isLink ? address : remembered)[part]) ?? 'auto';
  const choose = (part: keyof Decoders, decoder: Decoder): void => {
    setRemembered({ ...remembered, [part]: decoder });
    setAddress({ [part]: decoder === 'auto' ? null : decoder });
    try {
      if (decoder === 'auto') localStorage.removeItem(itemOf(part));
      else localStorage.setItem(itemOf(part), decoder);
    } catch {
      // A browser that stores nothing still has the choice in the address.
    }
  };
  return [{ keyAs: decoderOf('keyAs'), valueAs: decoderOf('valueAs') }, choose];
}

function stored(item: string): string | null {
  try {
    return localStorage.getItem(item);
  } catch {
    return null;
  }
}

export function DecoderChoice({
  part,
  decoder,
  onChange,
}: {
  part: 'Key' | 'Value';
  decoder: Decoder;
  onChange: (decoder: Decoder) => void;
}) {
  return (
    <select aria-label={`Decoder of ${part.toLowerCase()}s`} value={decoder} onChange={(event) => onChange(event.target.value as Decoder)}>
      {decoders
        .filter((name) => part === 'Key' || !name.endsWith('window'))
        .map((name) => (
          <option key={name} value={name}>
            {part}: {names[name]}
          </option>
        ))}
    </select>
  );
}
