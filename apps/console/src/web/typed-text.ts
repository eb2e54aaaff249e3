/** Asks before the browser's Back, or a reload, discards what the user has typed into a form. */
import { useEffect } from 'react';

/** The address of each form with typed text. */
const forms = new Set<{ readonly address: string }>();

addEventListener('beforeunload', (event) => forms.size > 0 && event.preventDefault());

// A step in the history cannot be prevented, so it is undone before the router hears of it.
addEventListener(
  'popstate',
  (event) => {
    const [form] = forms;
    if (form === undefined || confirm('Leave this form, and discard what you have typed?')) return;
    event.stopImmediatePropagation();
    history.pushState(null, '', form.address);
  },
  { capture: true },
);

export function useTypedText(hasText: boolean): void {
  useEffect(() => {
    const form = { address: location.href };
    if (hasText) forms.add(form);
    return () => void forms.delete(form);
  });
}
