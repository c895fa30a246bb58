import { readInputStamp } from '../../../../platform/compiler/input-reports.ts'
import { findSingleScenarioFile } from '../../../../platform/runner/loader/scenario-files.ts'
import { parseTime } from '../../../../simulator/kernel/time.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../../exit-codes.ts'
import { parseSeedOptions } from '../../options/seeds.ts'
import { console } from '../../output/console.ts'
import { openInBrowser } from '../../pages/browser.ts'
import { renderErrorPage, renderTitlePage } from '../../pages/ui-error-page.ts'
import { openUiServer, parsePort } from '../../pages/ui-server.ts'
import type { RoundOptions, RoundResult } from './round.ts'
import { RoundProcess } from './round-process.ts'

export interface UiCommandOptions extends RoundOptions {
  readonly port?: string
  readonly open: boolean
  /** Set in the process of a round. */
  readonly round?: true
}

/** `lightcone ui`: repeats `run` on every save and serves its result, until Ctrl-C. */
export async function uiCommand(name: string, options: UiCommandOptions): Promise<ExitCode> {
  if (options.round) return await (await import('./round.ts')).runRound(name, options)
  const file = findSingleScenarioFile(name)
  parseSeedOptions({ seeds: '1', ...options })
  parseTime(options.stall)
  const flags = (['seeds', 'seed', 'stall'] as const).flatMap((flag) =>
    options[flag] === undefined ? [] : `--${flag}=${options[flag]}`,
  )
  const createRound = () => new RoundProcess([...flags, '--', name])
  const server = await openUiServer(parsePort(options.port))
  const stop = new AbortController()
  createInterruptSignal(stop)
  let shownSeed: number | null = null
  let next: RoundProcess | undefined
  try {
    server.show(renderTitlePage(file), { state: 'running', summary: '' })
    console.log(
      `${file.name} is at ${server.address}\nIt reruns when the code is saved. Press Ctrl-C to stop.`,
    )
    if (options.open) await openInBrowser(server.address)
    while (!stop.signal.aborted) await runUntilSave()
  } finally {
    await Promise.all([next?.end(), server.close()])
  }
  return exitCodes.ok

  async function runUntilSave(): Promise<void> {
    const round = next?.isAlive ? next : createRound()
    next = undefined
    try {
      await round.inputs.add({ path: file.path, stamp: readInputStamp(file.path) })
      round.start({ shownSeed }, show)
      await round.inputs.waitForSave(stop.signal)
    } finally {
      await round.end()
    }
    if (stop.signal.aborted) return
    server.setStatus({ state: 'rerunning', summary: '' })
    console.log(`\nRerunning ${file.name}…\n`)
  }

  function show(result: RoundResult): void {
    // It loads lightcone while the user edits.
    next ??= createRound()
    if ('error' in result) {
      server.show(renderErrorPage(file, result.error), { state: 'error', summary: '' })
      return
    }
    const { status, page } = result
    if (page && /^\d+$/.test(page.run)) shownSeed = Number(page.run)
    server.show(page?.html ?? renderTitlePage(file), status, page && `${page.run} ${page.violated}`)
  }
}
