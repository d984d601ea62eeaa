import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { after, before, test } from 'node:test'
import { chromium } from 'playwright-core'
import { preview } from 'vite'
import config from './config.js'

const { base, outDir } = config
const pages = readdirSync(outDir, { recursive: true })
  .filter((file) => file.endsWith('.html') && !/^(javadoc|source|404)/.test(file))
const read = (file) => readFileSync(join(outDir, file), 'utf8')
let server, browser, home

before(async () => {
  server = await preview({ base, appType: 'mpa', build: { outDir }, preview: { host: '127.0.0.1', port: 0 } })
  home = server.resolvedUrls.local[0]
  const executablePath = process.env.CHROMIUM
    ?? process.env.PATH.split(delimiter).map((folder) => join(folder, 'chromium')).find(existsSync)
  assert.ok(executablePath, 'install Chromium, or name it in CHROMIUM')
  browser = await chromium.launch({ executablePath })
})

after(async () => {
  await browser?.close()
  await server?.close()
})

async function openTab(width) {
  const tab = await browser.newPage({ viewport: { width, height: 800 } })
  // Other builds may keep the processors busy.
  tab.setDefaultTimeout(120_000)
  return tab
}

async function openHome(tab) {
  await tab.goto(home)
  await tab.waitForFunction(() => Boolean(document.querySelector('#app').__vue_app__))
}

test('the contents list each page', () => {
  const contents = read('index.html')
  assert.ok(pages.length > 1)
  assert.deepEqual(pages.filter((page) => page !== 'index.html' && !contents.includes(`href="${base}${page}"`)), [])
})

test('each link leads to a file and a heading', () => {
  const broken = []
  for (const page of pages) {
    for (const [, link] of read(page).matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^":]+)"/g)) {
      const { pathname, hash } = new URL(link, home + page)
      const file = pathname.replace(/\/$/, '/index.html').slice(base.length)
      if (!existsSync(join(outDir, file)) || (hash && !read(file).includes(`id="${decodeURI(hash.slice(1))}"`))) {
        broken.push(`${page}: ${link}`)
      }
    }
  }
  assert.deepEqual(broken, [])
})

test('each page fits a phone and has no errors', async () => {
  const tab = await openTab(360)
  const faults = []
  tab.on('pageerror', (error) => faults.push(`${tab.url()}: ${error}`))
  tab.on('response', (response) => response.status() >= 400 && faults.push(`${response.url()} is missing`))
  await openHome(tab)
  for (const page of new Set(['index.html', ...pages])) {
    if (page !== 'index.html') {
      // The site's router is much faster than loading each page.
      await tab.dispatchEvent(`.VPSidebar a[href="${base}${page}"]`, 'click')
      await tab.waitForSelector(`.is-active a[href="${base}${page}"]`, { state: 'attached' })
    }
    if (await tab.evaluate(() => document.documentElement.scrollWidth > innerWidth)) {
      faults.push(`${page} is too wide`)
    }
  }
  assert.deepEqual(faults, [])
})

test('the search finds a section, and the menu opens the Javadoc', async () => {
  const tab = await openTab(1400)
  await openHome(tab)
  await tab.getByRole('button', { name: 'Search' }).click()
  await tab.getByRole('searchbox').fill('pgbouncer')
  await tab.locator('.result[href$="postgres.html#pgbouncer"]').click()
  await tab.locator('main #pgbouncer').waitFor()
  await tab.getByRole('button', { name: 'Javadoc' }).hover()
  await tab.getByRole('link', { name: 'recipes', exact: true }).click()
  await tab.getByRole('link', { name: 'io.quorate.lock', exact: true }).first().waitFor()
})
