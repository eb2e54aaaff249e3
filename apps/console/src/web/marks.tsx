/** Highlights what a search has found. */
import { createContext, Fragment, useContext, type ReactNode } from 'react';
import { splitAtMatches } from '../matches.js';

/** The text of the search whose results are shown below. Empty without one. */
export const Searched = createContext('');

type Show = (piece: string) => ReactNode;

export function Marked({ text, show }: { text: string; show?: Show }) {
  return <Marks pieces={splitAtMatches(text, useContext(Searched))} {...(show !== undefined && { show })} />;
}

/** The pieces at odd indexes are the matches. */
export function Marks({ pieces, show = (piece) => piece }: { pieces: readonly string[]; show?: Show }) {
  return pieces.map((piece, index) =>
    index % 2 === 0 ? <Fragment key={index}>{show(piece)}</Fragment> : <mark key={index}>{show(piece)}</mark>,
  );
}

/** The descriptions of settings have code between backticks. */
export function WithCode({ text }: { text: string }) {
  return text.split(/`([^`]+)`/).map((piece, index) => (index % 2 === 0 ? piece : <code key={index}>{piece}</code>));
}
