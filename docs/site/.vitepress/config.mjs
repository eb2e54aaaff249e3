import { readFileSync } from 'node:fs';
import { slugOf } from '../pages.mjs';
import { miniSearch } from '../search.mjs';

// build.mjs writes this file and the pages.
const { repository, sidebar } = JSON.parse(readFileSync(new URL('../.cache/site.json', import.meta.url), 'utf8'));

export default {
  title: 'Millrace',
  description: 'Apache Kafka in TypeScript',
  srcDir: '.cache/pages',
  cacheDir: '.cache/vite',
  outDir: 'dist',
  // Guides link to the console and the registry on the reader's machine.
  ignoreDeadLinks: [/^http:\/\/(localhost|127\.0\.0\.1)/],
  // Otherwise every page has a copy of the sidebar's data.
  metaChunk: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    anchor: { slugify: slugOf },
    languageAlias: { cjs: 'js' },
    // Braces in the pages are text: neither attributes of Markdown nor expressions of Vue.
    attrs: { disable: true },
    config(markdown) {
      for (const name of ['text', 'code_inline']) {
        const render = markdown.renderer.rules[name];
        markdown.renderer.rules[name] = (...args) => render(...args).replaceAll('{{', '{<wbr>{');
      }
    },
  },
  vite: { build: { chunkSizeWarningLimit: 4096, reportCompressedSize: false } },
  themeConfig: {
    nav: [
      { text: 'Getting started', link: '/docs/getting-started' },
      { text: 'Guides', link: '/docs/guides/producing' },
      { text: 'Examples', link: '/examples/' },
      { text: 'API', link: '/docs/reference/api/client' },
      { text: 'Settings', link: '/docs/configuration' },
    ],
    sidebar,
    search: {
      provider: 'local',
      // The index is made from a second rendering. Leaving out the highlighted code makes that fast.
      options: {
        _render: (text, environment, markdown) => markdown.render(text.replace(/^```+[a-z][^]*?^```+$/gm, ''), environment),
        miniSearch,
      },
    },
    socialLinks: repository === null ? undefined : [{ icon: 'github', link: repository }],
    footer: {
      message: 'Apache License 2.0. Apache Kafka is a trademark of the Apache Software Foundation, which does not endorse Millrace.',
    },
  },
};
