import { execFileSync } from 'node:child_process'
import type { Run } from 'lightcone'
import { expect } from 'vitest'
import { runOnce } from './run-once.ts'

type Probe = (log: (...what: unknown[]) => void) => unknown

/** Runs probes in the body of an inline test, and expects the output of `script` in Node.js. */
export async function expectSameAsNode(
  probes: Record<string, Probe>,
  script: string,
): Promise<Run> {
  const real = execFileSync(process.execPath, [script], { encoding: 'utf8' })
  let lines: string[] = []
  const [run] = await runOnce(async () => {
    lines = []
    for (const [name, probe] of Object.entries(probes)) {
      const seen: unknown[] = []
      const log = (...what: unknown[]) => {
        seen.push(what.length === 1 ? what[0] : what)
      }
      seen.push(await probe(log))
      lines.push(`${name}: ${JSON.stringify(seen)}`)
    }
  })
  expect(lines).toEqual(real.trimEnd().split('\n'))
  return run!
}
