import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type Scenario, Simulation, scenario, seconds } from '../../../src/engine.ts'
import { type ProgramOptions, program } from '../../../src/entries/host.ts'

/** Creates a temporary folder that is removed after the current test. */
export function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

export function writeTempFile(code: string, name = 'main.js'): string {
  const file = join(emptyFolder(), name)
  writeFileSync(file, code)
  return file
}

const prelude = `const [fs, net, http, probe] = ['fs', 'net', 'http', 'lightcone/probe'].map(require), { log } = console;`

/** Defines a program node from a script, with `fs`, `net`, `http`, `probe` and `log` in scope. */
export function inlineProgram<State extends object>(code: string, options?: ProgramOptions<State>) {
  return program(writeTempFile(prelude + code), options)
}

/** Runs a scenario and returns its programs' standard output, followed by any violations. */
export function runAndGetOutput(world: Scenario, seed = 1): string[] {
  const simulation = new Simulation(world, { seed, record: true })
  const { violations } = simulation.run()
  const notes = [...simulation.journal!].filter(({ kind }) => kind === 'note')
  return [
    ...notes.flatMap(({ detail }) => /^stdout: (.*)/.exec(`${detail}`)?.[1] ?? []),
    ...violations.map(({ message }) => `✗ ${message}`),
  ]
}

export function writeProject(files: Record<string, string>): string {
  const root = emptyFolder()
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return root
}

export const runProgram = (file: string, options?: ProgramOptions) =>
  runAndGetOutput(
    scenario({ title: 'p', nodes: { n1: program(file, options) }, until: seconds(1) }),
  )
