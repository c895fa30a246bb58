import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { on, once } from 'node:events'
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { median } from '../figures.ts'
import { installed } from '../project.ts'

const main = 'node_modules/lightcone/dist/cli/main.js'
const run = { command: `node ${main} run lock.ts`, verdict: /violated 'mutual exclusion'/ }

interface Mode {
  readonly command: string
  readonly verdict: RegExp
  /** The file that is saved before each verdict. */
  readonly saved?: string
  /** Whether the command keeps running and reacts to each save. */
  readonly watches?: true
}

const vitest: Mode = {
  command: 'node node_modules/vitest/vitest.mjs --watch',
  verdict: /mutual exclusion[\s\S]*Tests .*\d failed/,
  saved: 'lock.ts',
  watches: true,
}

const modes: Readonly<Record<string, Mode>> = {
  saved: { ...run, saved: 'lock.ts' },
  ui: {
    command: `node ${main} ui lock.ts --no-open`,
    verdict: /mutual exclusion/,
    saved: 'lock.ts',
    watches: true,
  },
  vitest,
  warm: { ...vitest, command: `${vitest.command} --config warm.mjs` },
}

/**
 * Wall-clock nanoseconds from a command or a save to its verdict, in a project created by
 * `lightcone new`. The median of five.
 */
export async function measureTimeToVerdict(name: string): Promise<number> {
  const { command, verdict, saved, watches } = modes[name]!
  const cwd = createProject()
  // vitest prints the failure on stderr, and its summary on stdout.
  const start = () => spawn(`exec ${command} 2>&1`, { cwd, shell: true })
  let child = start()
  try {
    await waitForOutput(child, verdict)
    const times = []
    while (times.length < 5) {
      await setTimeout(watches ? 1_500 : 100)
      if (saved !== undefined) appendFileSync(join(cwd, saved), '// saved\n')
      const startedAt = performance.now()
      if (!watches) child = start()
      await Promise.all([waitForOutput(child, verdict), watches || once(child, 'exit')])
      times.push((performance.now() - startedAt) * 1e6)
    }
    return median(times)
  } finally {
    if (child.kill()) await once(child, 'exit')
    rmSync(cwd, { recursive: true })
  }
}

function createProject(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-first-'))
  cpSync('templates', folder, { recursive: true })
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  writeFileSync(
    join(folder, 'warm.mjs'),
    "import { warmThreads as pool } from 'lightcone/vitest-pool'\nexport default { test: { pool } }",
  )
  const copy = join(folder, 'node_modules/lightcone')
  mkdirSync(join(folder, 'node_modules'), { recursive: true })
  // Copy the package, because vitest treats a linked package as source and transforms it.
  for (const part of ['package.json', 'dist'])
    cpSync(join(installed, part), join(copy, part), { recursive: true })
  symlinkSync(join(installed, 'node_modules'), join(copy, 'node_modules'))
  // The tests must use the copy of vitest to which the measured build adds its matchers.
  for (const name of ['typescript', 'vitest'])
    symlinkSync(join(installed, 'node_modules', name), join(folder, 'node_modules', name))
  return folder
}

async function waitForOutput(
  { stdout }: ChildProcessWithoutNullStreams,
  verdict: RegExp,
): Promise<void> {
  let text = ''
  for await (const [chunk] of on(stdout.setEncoding('utf8'), 'data', {
    close: ['end'],
    signal: AbortSignal.timeout(60_000),
  })) {
    text += chunk
    if (verdict.test(text)) return
  }
  throw new Error(`Expected ${verdict}, got: ${text}`)
}
