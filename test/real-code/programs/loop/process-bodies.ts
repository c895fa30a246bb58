// Runs one script as a program, or in the body of an inline test.

import { createRequire } from 'node:module'
import { races, seconds } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { inlineProgram } from '../inline-programs.ts'

export type Body = (sim: Sim) => Promise<void>

const require = createRequire(import.meta.url)
export const options = { faults: [races()], seeds: 2, corpus: false, budget: 0 } as const

export function asProgram(code: string): Body {
  const app = inlineProgram(code)
  return async (sim) => {
    sim.node('app', app)
    await sim.sleep(seconds(5))
  }
}

export function asBody(code: string): Body {
  const run = new Function('require', 'net', 'http', code)
  return async (sim) => {
    run(require, require('node:net'), require('node:http'))
    await sim.sleep(seconds(5))
  }
}
