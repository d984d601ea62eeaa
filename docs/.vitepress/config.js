import { readFileSync } from 'node:fs'
import { slug } from 'github-slugger'
import { defineConfig } from 'vitepress'
import { sourcePages } from './sources.js'

/** The path below which the site is served, with a slash at both ends. */
const base = process.env.QUORATE_SITE_BASE ?? '/'
const sources = sourcePages(base)

const javadoc = [
  'recipes', 'backend-postgres', 'backend-embedded', 'backend-remote', 'spring-boot-starter', 'spring-cloud',
  'testing-junit', 'testing-spring',
  'micrometer', 'shedlock', 'resilience4j', 'spring-integration', 'inspector', 'backup', 'backend-kit',
  'recipes-incubating',
].map((name) => ({ text: name, link: `/javadoc/quorate-${name}/index.html`, target: '_self' }))

/** Returns the headings and lists of the first page, so that the site and the repository have the same contents. */
function sidebar() {
  const parts = []
  let group
  for (const line of readFileSync(new URL('../README.md', import.meta.url), 'utf8').split('\n')) {
    const [, level, heading] = line.match(/^(##|###) (.*)/) ?? []
    const [, text, page] = line.match(/^\* \[(.*?)]\(([\w/-]+)\.md\)/) ?? []
    if (level === '##') {
      parts.push((group = { text: heading, items: [] }))
    } else if (level) {
      parts.at(-1).items.push((group = { text: heading, items: [], collapsed: true }))
    } else if (page) {
      group.items.push({ text, link: `/${page}` })
    }
  }
  return parts
}

export default defineConfig({
  title: 'Quorate',
  description: 'Locks, leader election, live configuration and circuit breakers for Java',
  base,
  outDir: '../target/site',
  cacheDir: '../target/site-cache',
  rewrites: { 'README.md': 'index.md' },
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  // The search index is one large chunk, which loads on demand.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  markdown: {
    // A link to a heading must also work in the repository.
    anchor: { slugify: slug },
    attrs: { disable: true },
    config: sources.redirectLinks,
  },
  buildEnd: (site) => sources.write(site.outDir),
  themeConfig: {
    logo: '/icon.svg',
    nav: [
      { text: 'Install', link: '/install' },
      { text: 'Concepts', link: '/concepts' },
      { text: 'Javadoc', items: javadoc },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: true } },
  },
})
