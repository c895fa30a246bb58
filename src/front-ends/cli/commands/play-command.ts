import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { resolvePackagePath } from '../../../platform/package-paths.ts'
import {
  loadScenario,
  loadSingleScenario,
} from '../../../platform/runner/loader/scenario-loader.ts'
import {
  renderGallery,
  renderPlayground,
} from '../../../platform/runner/reports/playground-page.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../exit-codes.ts'
import { console } from '../output/console.ts'
import { openInBrowser } from '../pages/browser.ts'
import { openUiServer, parsePort } from '../pages/ui-server.ts'

interface PlayCommandOptions {
  /** The folder to write the pages to, instead of serving them. */
  readonly site?: string
  readonly port?: string
  readonly open: boolean
}

/** The gallery's scenarios in `scenarios/playground`, in the order of a course. */
const gallery = ['raft', 'paxos', 'multi-paxos', 'two-phase-commit', 'hash-ring']

/** `lightcone play`: serves the playground of a scenario, or the gallery, until Ctrl-C. */
export async function playCommand(
  name: string | undefined,
  options: PlayCommandOptions,
): Promise<ExitCode> {
  if (options.site !== undefined && options.port !== undefined)
    throw new UsageError('Expected --site or --port, got both; --site serves nothing.')
  const port = parsePort(options.port)
  const pages = name === undefined ? await renderGalleryPages() : await renderScenarioPage(name)
  if (options.site !== undefined) {
    writeSite(options.site, pages)
    console.log(`Playground: ${pathToFileURL(resolve(options.site, 'index.html'))}`)
    return exitCodes.ok
  }
  const server = await openUiServer(port)
  const interrupted = once(createInterruptSignal(), 'abort')
  for (const [file, html] of pages) server.files.set(file, html)
  console.log(`The playground is at ${server.address}\nPress Ctrl-C to stop.`)
  if (options.open) await openInBrowser(server.address)
  await interrupted
  await server.close()
  return exitCodes.ok
}

async function renderScenarioPage(name: string): Promise<Map<string, string>> {
  const { file, scenario } = await loadSingleScenario(name)
  return new Map([['index.html', await renderPlayground(file, scenario, false)]])
}

async function renderGalleryPages(): Promise<Map<string, string>> {
  const entries = await Promise.all(
    gallery.map(async (name) => {
      const file = {
        name: `playground/live-${name}`,
        path: resolvePackagePath(`scenarios/playground/live-${name}.ts`),
      }
      const scenario = await loadScenario(file)
      const html = await renderPlayground(file, scenario, true)
      return { file: `${name}.html`, title: scenario.title, html }
    }),
  )
  const pages = new Map(entries.map(({ file, html }) => [file, html]))
  return pages.set('index.html', renderGallery(entries))
}

/** @throws UsageError, before writing anything, if a page would replace a file of the user's. */
function writeSite(folder: string, pages: ReadonlyMap<string, string>): void {
  try {
    for (const path of [...pages.keys()].map((file) => join(folder, file)))
      if (existsSync(path) && !readFileSync(path, 'utf8').includes('.play-stage'))
        throw new Error(`${path} is not a playground`)
    mkdirSync(folder, { recursive: true })
  } catch (error) {
    throw new UsageError(
      `Expected --site to name a folder for the pages, but ${(error as Error).message}; name another folder.`,
    )
  }
  for (const [file, html] of pages) writeFileAtomically(join(folder, file), html, 'the playground')
}
