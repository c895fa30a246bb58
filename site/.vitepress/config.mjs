import { fileURLToPath } from 'node:url'
import { formatLicenceNotices } from '../../src/platform/runner/loader/licence-notices.ts'
import { readChapters } from '../chapters.mjs'
import { listPages, readContents } from '../contents.mjs'

const repository = fileURLToPath(new URL('../..', import.meta.url))
const parts = readContents(repository)
const chapters = readChapters(repository)

/** How much a match counts in each part of the manual. */
const SEARCH_WEIGHTS = {
  Start: 1,
  Guides: 1,
  'How-to': 0.9,
  Reference: 0.8,
  Internals: 0.4,
  Catalogue: 0.25,
  Evidence: 0.4,
  Course: 0.6,
}

/** The weight of the pages that the index does not list, such as most of the generated ones. */
const UNLISTED_WEIGHT = 0.25

/** Returns a page's address on the site, without the base and `.html`. */
function toLink(path) {
  return `/${path.replace(/(README)?\.md$/, '')}`
}

function toSidebarItem({ text, path, items }) {
  return {
    text,
    ...(path !== undefined && { link: toLink(path) }),
    ...(items !== undefined && { items: items.map(toSidebarItem), collapsed: true }),
  }
}

/** The first two parts, the tutorials and the groups of guides, start open. */
const sidebar = parts.map((part, position) => ({
  ...toSidebarItem(part),
  collapsed: position >= 2,
}))

/** GitHub's rule, so that the same links work in both places. */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')
}

const pageWeights = [...parts, { text: 'Course', items: chapters }].flatMap((part) =>
  listPages(part).map(({ path }) => [toLink(path), SEARCH_WEIGHTS[part.text]]),
)

/** VitePress copies this function to the browser as text, so the text must contain the weights. */
const boostDocument = new Function(
  'url',
  `const page = url.replace(/(\\.html)?(#.*)?$/, '')
  return ${JSON.stringify(pageWeights)}.find(([link]) => page.endsWith(link))?.[1] ?? ${UNLISTED_WEIGHT}`,
)

function renderForSearch(source, env, markdown) {
  const chapter = chapters.find(({ path }) => path === env.relativePath)
  const html = markdown.render(chapter?.text ?? source, env)
  return env.frontmatter?.search === false ? '' : html
}

const licenceNotices = {
  name: 'licence-notices',
  enforce: 'post',
  generateBundle(_options, files) {
    for (const file of Object.values(files))
      if (file.type === 'chunk') file.code += formatLicenceNotices(file.moduleIds)
  },
}

export default {
  title: 'lightcone',
  description: 'Deterministic simulation testing for distributed systems, in TypeScript',
  srcDir: 'source',
  outDir: 'dist',
  cacheDir: 'node_modules/.cache/vitepress',
  // check-links.mjs checks anchors and files too.
  ignoreDeadLinks: true,
  markdown: {
    anchor: { slugify },
    attrs: { disable: true },
    config(markdown) {
      // Vue would evaluate `{{ … }}` in inline code.
      const render = markdown.renderer.rules.code_inline
      markdown.renderer.rules.code_inline = (...args) =>
        render(...args).replace('<code', '<code v-pre')
    },
  },
  vite: { plugins: [licenceNotices], build: { chunkSizeWarningLimit: 2_000 } },
  themeConfig: {
    search: {
      provider: 'local',
      options: { _render: renderForSearch, miniSearch: { searchOptions: { boostDocument } } },
    },
    outline: [2, 3],
    sidebar,
    nav: [
      { text: 'Start here', link: '/docs/start' },
      { text: 'API', link: '/docs/reference/' },
      // These are separate applications, which the site's router must not handle.
      { text: 'Playground', link: '/play/index.html', target: '_self' },
      { text: 'Course', link: '/learn/index.html', target: '_self' },
    ],
  },
}
