import { seconds } from 'lightcone'
import { type ProgramOptions, program } from 'lightcone/host'
import type { Sim } from 'lightcone/inline'
import { writeTempFile } from '../../programs/inline-programs.ts'
import { runOnce } from '../run-once.ts'

const prelude = `import assert from 'node:assert/strict'; import db from 'db'; import { see } from 'observer'; import { setTimeout as sleep } from 'node:timers/promises';`

export const writeScript = (code: string): string => writeTempFile(prelude + code, 'main.mjs')

interface ScriptOptions<Fake> extends ProgramOptions {
  /** Runs while the script does. */
  readonly act?: (sim: Sim, db: Fake, fake: Fake) => unknown
}

/** Runs a script on the node `api`, with a fake as `db`. Returns what it has passed to `see`. */
export async function runScript<Fake extends object>(
  createFake: () => Fake,
  code: string,
  { act, ...options }: ScriptOptions<Fake> = {},
): Promise<unknown[]> {
  const file = writeScript(code)
  let seen: unknown[] = []
  const body = async (sim: Sim) => {
    seen = []
    const fake = createFake()
    const db = sim.fake('db', fake)
    const observer = sim.fake('observer', { see: (...values: unknown[]) => seen.push(...values) })
    sim.node('api', program(file, { ...options, modules: { db, observer } }))
    await sim.sleep(seconds(1))
    await act?.(sim, db, fake)
    await sim.sleep(seconds(5))
  }
  await runOnce(body, { diagnostics: 'off' })
  return seen
}

/** A store with one row. */
export class Cell {
  row: unknown
  async put(row: unknown) {
    this.row = row
  }
  async get() {
    return this.row
  }
  async lend(work: (row: unknown) => unknown) {
    await work(this.row)
  }
  async compute(work: () => unknown) {
    this.row = await work()
  }
  async populate(holder: object) {
    Object.assign(holder, { row: this.row })
  }
}
