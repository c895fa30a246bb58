import { UsageError } from '../../kernel/errors.ts'
import { parseTime } from '../../kernel/time.ts'
import type { SeedRange } from '../../runner/campaign/seed-range.ts'
import { importedFiles } from '../../runner/loader/imported-files.ts'
import { oneScenarioFile, type ScenarioFile } from '../../runner/loader/scenario-files.ts'
import { createThreadPool } from '../../runner/threads/thread-pool.ts'
import { doneBy } from '../../runner/threads/thread-task.ts'
import type { UiAnswer, UiTask } from '../../runner/workers/ui-worker.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { watchSaves } from '../file-watcher.ts'
import { interruption } from '../interruption.ts'
import { seedsAskedFor } from '../options/seeds.ts'
import { console } from '../output/console.ts'
import { openInBrowser } from '../pages/browser.ts'
import { troublePage, waitingPage } from '../pages/ui-error-page.ts'
import { UiServer } from '../pages/ui-server.ts'

export interface UiCommandOptions {
  readonly seeds: string
  readonly seed?: string
  readonly port?: string
  readonly open: boolean
  readonly stall: string
}

/** `lightcone ui`: a scenario as a page that follows while it is written, until Ctrl-C. */
export async function uiCommand(name: string, options: UiCommandOptions): Promise<ExitCode> {
  const file = oneScenarioFile(name)
  const seeds = seedsAskedFor(options)
  const stall = parseTime(options.stall) / 1000
  const server = await UiServer.open(parsePort(options.port))
  const interrupted = interruption()
  try {
    server.show(waitingPage(file))
    console.log(`${file.name} is at ${server.address}\nIt follows when the code is saved. Ctrl-C ends it.`)
    if (options.open) await openInBrowser(server.address)
    await follow(file, { server, seeds, stall, interrupted })
  } finally {
    await server.close()
  }
  return exitCodes.ok
}

interface Following {
  readonly server: UiServer
  readonly seeds: SeedRange
  readonly stall: number
  readonly interrupted: AbortSignal
}

/** Shows what comes of the scenario, again whenever a file is saved that it consists of. */
async function follow(file: ScenarioFile, { server, seeds, stall, interrupted }: Following): Promise<void> {
  let shown: number | null = null
  // It stays from save to save, with all that it has compiled.
  let thread = await createThreadPool('ui-worker', 1)
  while (!interrupted.aborted) {
    const saved = new AbortController()
    const unwatch = watchSaves(await importedFiles(file.path), () => saved.abort())
    const stop = AbortSignal.any([interrupted, saved.signal])
    let isClean = false
    try {
      const task: UiTask = { file, seeds, shown }
      const answer = await doneBy<UiTask, never, UiAnswer>(thread, task, { stall, nodes: [], kill: stop })
      shown = answer.seed
      isClean = answer.isClean
      server.show(answer.html, `${shown}`)
      console.log(answer.told)
    } catch (error) {
      if (!stop.aborted) {
        if (!(error instanceof UsageError)) throw error
        server.show(troublePage(file, error.message))
        console.log(`✗ ${error.message}`)
      }
    } finally {
      if (!isClean) await thread.destroy()
    }
    if (!(isClean || interrupted.aborted)) thread = await createThreadPool('ui-worker', 1)
    if (!stop.aborted) await new Promise((resolve) => stop.addEventListener('abort', resolve))
    unwatch()
  }
  await thread.destroy()
}

/** 0 for any that is free. @throws UsageError unless it is the number of a port. */
function parsePort(text = '0'): number {
  const port = Number(text)
  if (!/^\d+$/.test(text) || port > 65_535)
    throw new UsageError(`Expected --port to be a number up to 65535, such as 4000, got '${text}'.`)
  return port
}
