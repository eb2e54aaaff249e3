/**
 * Options of MiniSearch, so that a question finds its guide. With the defaults, the longest tables win, because they contain most of its words.
 * VitePress sends each function to the browser as source text, so none may use anything outside itself.
 */
export const miniSearch = {
  options: {
    // A name such as `retention.ms`, `NOT_CONTROLLER` or `groupId` counts as a whole and by its words.
    tokenize: (text) => [
      ...(text.match(/[a-z\d]+(?:[._][a-z\d]+)+/gi) ?? []),
      ...text.split(/[^\p{L}\p{N}]+/u),
      ...(text.match(/\b[a-z]+(?:[A-Z][a-z]+)+\b/g) ?? []).flatMap((name) => name.split(/(?=[A-Z])/)),
    ],
    processTerm: (term) => {
      const word = term.toLowerCase();
      if (/^(an?|and|any|are|at|be|by|can|do|does|for|from|how|i|in|is|it|kafka|my|of|on|or|s|should)$/.test(word)) return null;
      if (/^(that|the|there|this|to|way|what|when|why|with|you|your)$/.test(word)) return null;
      // Words that only frame a question are rare in the pages, so they would outweigh its subject.
      if (/^(actually|am|best|could|good|know|me|our|please|possible|t|then|want|was|we|were|whether|which|will|would)$/.test(word))
        return null;
      // The mark keeps "topic" from matching every `topic.*` setting as a prefix.
      if (/[._]/.test(word)) return `=${word}`;
      const usual = word
        .replace(/^messages?$/, 'record')
        .replace(/^ssl$/, 'tls')
        .replace(/^certs?$/, 'certificate')
        .replace(/^renew(al|ed|ing|s)?$/, 'rotate')
        .replace(/^(clear|wipe)$/, 'purge')
        .replace(/^multiple$/, 'several');
      // Without their endings, "rebalance", "rebalances" and "rebalancing" are one word. So are "produce" and "producer".
      return usual
        .replace(/^(consume|produce)rs?$/, '$1')
        .replace(/ie[sd]$/, 'y')
        .replace(/^(.{2,}[^s])s$/, '$1')
        .replace(/^(.{4,}?)(ing|ed|ly|e)$/, '$1');
    },
  },
  searchOptions: {
    // Only the last word can be unfinished.
    prefix: (_term, index, terms) => index === terms.length - 1,
    fuzzy: (term) => (term.length > 5 ? 1 : false),
    boostDocument: (id, term) => {
      if (term.startsWith('=')) return 3;
      if (id.includes('/CONTRIBUTING')) return 0.3;
      return /\/docs\/(reference\/|configuration|porting-|architecture|log-format|upgrading)/.test(id) ? 0.3 : 1;
    },
  },
};
