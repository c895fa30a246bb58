import { findImportedFiles } from '../../runner/loader/imported-files.ts'
import { findSingleScenarioFile } from '../../runner/loader/scenario-files.ts'
import { createThreadPool } from '../../runner/threads/thread-pool.ts'
import { runInPool } from '../../runner/threads/thread-task.ts'
import type { UiResult, UiTask } from '../../runner/workers/ui-worker.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { parseTime } from '../../simulator/kernel/time.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../exit-codes.ts'
import { watchSaves } from '../file-watcher.ts'
import { namesOneSeed, parseSeedOptions } from '../options/seeds.ts'
import { console } from '../output/console.ts'
import { openInBrowser } from '../pages/browser.ts'
import { renderErrorPage, renderLoadingPage } from '../pages/ui-error-page.ts'
import { openUiServer, parsePort } from '../pages/ui-server.ts'

interface UiCommandOptions {
  readonly seeds: string
  readonly seed?: string
  readonly port?: string
  readonly open: boolean
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
}

/** `lightcone ui`: serves a scenario in the viewer and reloads it on every save, until Ctrl-C. */
export async function uiCommand(name: string, options: UiCommandOptions): Promise<ExitCode> {
  const file = findSingleScenarioFile(name)
  const seeds = parseSeedOptions(options)
  const stall = parseTime(options.stall) / 1000
  const server = await openUiServer(parsePort(options.port))
  const interrupted = createInterruptSignal()
  try {
    server.show(renderLoadingPage(file))
    console.log(
      `${file.name} is at ${server.address}\nIt reloads when the code is saved. Press Ctrl-C to stop.`,
    )
    if (options.open) await openInBrowser(server.address)
    await watchAndServe()
  } finally {
    await server.close()
  }
  return exitCodes.ok

  /** Runs the scenario and serves the result, again whenever one of its files is saved. */
  async function watchAndServe(): Promise<void> {
    let shownSeed: number | null = null
    // The thread is reused between saves to keep its JIT-compiled code.
    let thread = await createThreadPool('ui-worker', 1)
    while (!interrupted.aborted) {
      const saveController = new AbortController()
      const unwatch = watchSaves(await findImportedFiles(file.path), () => saveController.abort())
      const stop = AbortSignal.any([interrupted, saveController.signal])
      let isThreadReusable = false
      try {
        const task: UiTask = { file, seeds, shownSeed, namesOneSeed: namesOneSeed(seeds, options) }
        const result = await runInPool<UiTask, never, UiResult>(() => thread, 'ui-worker', task, {
          stall,
          nodes: [],
          kill: stop,
        })
        shownSeed = result.seed
        isThreadReusable = result.isThreadReusable
        server.show(result.html, `${shownSeed}`)
        console.log(result.summary)
      } catch (error) {
        if (!stop.aborted) {
          if (!(error instanceof UsageError)) throw error
          server.show(renderErrorPage(file, error.message))
          console.log(`✗ ${error.message}`)
        }
      } finally {
        if (!isThreadReusable) await thread.destroy()
      }
      if (!(isThreadReusable || interrupted.aborted))
        thread = await createThreadPool('ui-worker', 1)
      if (!stop.aborted) await new Promise((resolve) => stop.addEventListener('abort', resolve))
      unwatch()
    }
    await thread.destroy()
  }
}
