import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Gives each linked file or folder outside docs a page, so that the site needs no address of the repository. */
export function sourcePages(base) {
  const linked = new Set()
  return {
    redirectLinks(markdown) {
      const render = markdown.renderer.rules.link_open
      markdown.renderer.rules.link_open = (tokens, index, options, page, renderer) => {
        const link = tokens[index]
        const path = posix.join('docs', posix.dirname(page.relativePath ?? ''), link.attrGet('href').split('#')[0])
        if (path.split('/')[0] !== 'docs') {
          linked.add(path)
          link.attrSet('href', `${base}source/${path}.html`)
          // With a target, the browser loads the page instead of the site's router.
          link.attrSet('target', '_self')
        }
        return render(tokens, index, options, page, renderer)
      }
    },
    write(site) {
      for (const path of linked) {
        const file = join(site, 'source', `${path}.html`)
        mkdirSync(dirname(file), { recursive: true })
        writeFileSync(file, `<!doctype html>
          <html lang="en"><meta charset="utf-8"><title>${posix.basename(path)} | Quorate</title>
          <meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
          <style>body { font-family: sans-serif; margin: 1.5em; overflow-wrap: anywhere } pre { overflow: auto }</style>
          <a href="${base}">Quorate</a>${contents(path)}`)
      }
    },
  }
}

function contents(path) {
  const file = join(root, path)
  if (statSync(file).isDirectory()) {
    return readdirSync(file).filter((name) => name !== 'target').map((name) => contents(`${path}/${name}`)).join('')
  }
  const text = readFileSync(file, 'utf8')
  const shown = text.includes('\0') ? 'A binary file.' : text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
  return `<h3>${path}</h3><pre>${shown}</pre>`
}
