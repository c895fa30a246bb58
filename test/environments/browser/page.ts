import { type Browser, chromium, type Page } from 'playwright-core'
import { rolldown } from 'rolldown'
import { findChromium } from './chromium.ts'

/** Launches a headless Chromium without network access. The caller must close it. */
export async function openChromium(): Promise<Browser> {
  const executablePath = findChromium()
  if (executablePath === undefined)
    throw new Error(
      'Expected a Chromium on this machine; install one, or name its path in LIGHTCONE_CHROMIUM.',
    )
  const args = ['--no-sandbox', '--disable-gpu', '--disable-background-networking']
  return chromium.launch({ executablePath, args })
}

/**
 * The page's address. Unlike `page.url()`, it includes the effect of the latest input: Chromium may
 * confirm a key press before its browser process learns of the address that the handler wrote.
 */
export function readAddress(page: Page): Promise<string> {
  return page.evaluate<string>('location.href')
}

/** Loads the page's address again. Directly after a key press, `page.reload()` may load an older one. */
export async function reloadPage(page: Page): Promise<void> {
  // The reply reaches the browser process after all earlier changes of the address.
  await readAddress(page)
  await page.reload()
}

/**
 * One classic script for the browser, made of an ES module and all it imports; its exports become
 * properties of the global `bundled`.
 *
 * @param module source text in TypeScript; relative imports start from the root of the project
 * @throws Error when something imported is not there, or is a module of Node's.
 */
export async function bundle(module: string): Promise<string> {
  const entry = `${process.cwd()}/bundled-entry.ts`
  const build = await rolldown({
    input: entry,
    platform: 'browser',
    plugins: [
      {
        name: 'entry',
        resolveId: (id) => {
          if (id === entry) return entry
          if (id === 'lightcone') return `${process.cwd()}/src/lightcone.ts`
          if (id.startsWith('lightcone/'))
            return `${process.cwd()}/src/entries/${id.slice('lightcone/'.length)}.ts`
          if (id.startsWith('node:'))
            throw new Error(`Expected nothing of Node's in the browser, got ${id}.`)
          return null
        },
        load: (id) => (id === entry ? { code: module, moduleType: 'ts' } : null),
      },
    ],
    onLog: (_level, log) => {
      throw new Error(log.message)
    },
  })
  try {
    const { output } = await build.generate({ format: 'iife', name: 'bundled' })
    return output[0].code
  } finally {
    await build.close()
  }
}

/** A blank page in which `bundled` is the exports of the module. */
export async function openPage(browser: Browser, module: string): Promise<Page> {
  const context = await browser.newContext({ offline: true })
  const page = await context.newPage()
  await page.addScriptTag({ content: await bundle(module) })
  return page
}
