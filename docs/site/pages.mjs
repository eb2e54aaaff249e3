/** Turns Markdown that is written for the repository into pages for VitePress, and finds its dead links. */
import { posix } from 'node:path';
import { code, replaceLinks } from '../../scripts/packaging/markdown-links.mjs';

/** Vue takes every other tag, such as the placeholder in `run <name>`, for a component that is not closed. */
const textTag = new RegExp(`${code.source}|(?<!\\\\)<(?!/?(?:br|img|picture|source|details|summary|sub|sup|kbd)[\\s/>]|https?:|!--)`, 'gm');

/**
 * `sources` has the text of each page by its path. Links to other files lead to `repository`, and become plain text if that is null.
 * Returns the converted pages, the paths of their images, and one line for each dead link.
 */
export function sitePages(sources, exists, repository) {
  const anchors = new Map([...sources].map(([path, text]) => [path, anchorsOf(text)]));
  const images = new Set();
  const deadLinks = [];
  const convert = (file, { path, anchor, label, isImage, line }) => {
    const page = [path, posix.join(path, 'README.md')].find((one) => sources.has(one));
    if (page !== undefined) {
      if (anchor !== '' && !anchors.get(page).has(anchor.slice(1))) deadLinks.push(`${file}:${line}: ${page} has no heading ${anchor}`);
      return `[${label}](${routeOf(page)}${anchor})`;
    }
    if (!exists(path)) deadLinks.push(`${file}:${line}: ${path} does not exist`);
    if (!isImage) return repository === null ? label : `[${label}](${repository}/blob/main/${path}${anchor})`;
    images.add(path);
    return `![${label}](./${posix.relative(posix.dirname(file), path)})`;
  };
  const pages = new Map();
  for (const [file, text] of sources) {
    const linked = replaceLinks(file, text, (link) => convert(file, link));
    pages.set(
      file,
      linked.replace(textTag, (match) => (match === '<' ? '&lt;' : match)),
    );
  }
  return { pages, images, deadLinks };
}

/** The address of a page on the site. */
export function routeOf(path) {
  return path === 'README.md' ? '/overview' : `/${path.replace(/(README)?\.md$/, '')}`;
}

/** The anchor of a heading as GitHub makes it, so that one link works in both places. */
export function slugOf(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');
}

/** The anchors of the headings of a page. */
export function anchorsOf(text) {
  const anchors = new Set();
  for (const [, heading] of text.replace(/^ *```[^]*?^ *```+$/gm, '').matchAll(/^#+ (.+)$/gm)) {
    const slug = slugOf(heading.replace(/\]\([^)]*\)/g, ''));
    let anchor = slug;
    for (let number = 1; anchors.has(anchor); number++) anchor = `${slug}-${number}`;
    anchors.add(anchor);
  }
  return anchors;
}
