import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { ms, scenario, seconds, serviceFaults, simulate } from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { explainWithinBudget } from '../../../../src/platform/runner/reports/budgeted-explanation.ts'
import { emptyFolder, inlineProgram, writeProject } from '../../programs/inline-programs.ts'
import * as loops from './endless-loops.mjs'

const loopsFile = join(import.meta.dirname, 'endless-loops.mjs')
const lines = readFileSync(loopsFile, 'utf8').split('\n')
const findLoop = (name: string) =>
  `endless-loops.mjs:${lines.findIndex((line) => line.endsWith(`// ${name}`)) + 1}`

/** Returns the message of each violation, without shrinking or explaining it. */
async function runInline(body: (sim: Sim) => unknown, continuations = 1_000): Promise<string> {
  const options = { seed: 1, corpus: false, continuations, fails: /EndlessLoopError/ } as const
  const [run] = await simulated(options, body)
  return run!.violations[0]!.message
}

function createScenario(node: ReturnType<typeof inlineProgram>, continuations: number) {
  return scenario({ title: 'A loop', nodes: { worker: node }, until: seconds(1), continuations })
}

describe.for(Object.entries<() => unknown>(loops))('the endless loop %s', ([name, loop]) => {
  test('fails an inline test at its line, and leaves promises and ticks working', {
    tags: 'slow',
  }, async () => {
    const message = await runInline(async (sim) => {
      await sim.node('worker', () => {}).run(loop)
      await sim.sleep(seconds(1))
    })
    expect(message).toContain(`A loop at ${findLoop(name)} never lets time advance`)
    await new Promise((resolve) => process.nextTick(resolve))
  })

  test('fails a program at its line, wherever in an iteration the limit falls', {
    tags: 'slow',
  }, () => {
    const node = program(loopsFile, { env: { LOOP: name }, restartAfter: ms(10) })
    for (const limit of [1_000, 1_001, 1_002]) {
      const { violations } = simulate(createScenario(node, limit), { seed: 1 })
      expect(violations[0]!.message).toContain(`A loop at ${findLoop(name)} never lets`)
    }
  })
})

test.for<[string, (sim: Sim) => Promise<unknown>]>([
  ['sim.sleep(0)', (sim) => sim.sleep(0)],
  ['sim.until', (sim) => sim.until(() => true)],
])('a loop that spans events fails too: %s', async ([, wait]) => {
  const message = await runInline(async (sim) => {
    // Each iteration has at most two continuations, so only the weight of its event ends it.
    for (let iteration = 0; iteration < 200; iteration++) await wait(sim)
  })
  expect(message).toContain('A loop at continuation-counter.test.ts:')
})

test.for([
  ['() => null', 'retry/index.js:1'],
  ['async () => { await null }', 'main.js:1'],
])(
  'a loop in a package that calls %s names the awaiting line',
  { tags: 'slow' },
  async ([attempt, line]) => {
    const folder = writeProject({
      'node_modules/retry/index.js': 'module.exports = async (call) => { for (;;) await call() }',
      'main.js': `const attempt = ${attempt}\nmodule.exports = async () => { await require('retry')(attempt) }`,
    })
    const start = createRequire(import.meta.url)(join(folder, 'main.js'))
    const message = await runInline(start)
    expect(message).toContain(`A loop at ${line}, called from main.js:2, never`)
  },
)

test('a caller that awaits a loop is not taken for the loop', { tags: 'slow' }, async () => {
  const message = await runInline(async () => {
    await loops.awaitedValue()
  })
  expect(message).toContain(`A loop at ${findLoop('awaitedValue')} never`)
})

test('the count restarts when time advances', { tags: 'slow' }, async () => {
  const work = async () => {
    for (let round = 0; round < 5; round++) {
      for (let step = 0; step < 900; step++) await null
      await new Promise((resolve) => setTimeout(resolve))
    }
  }
  const [run] = await simulated({ seed: 1, corpus: false, continuations: 1_000 }, work)
  expect(run!.verdict).toBe('passed')
  const node = inlineProgram(`(${work})()`)
  expect(simulate(createScenario(node, 1_000), { seed: 1 }).verdict).toBe('passed')
  expect(simulate(createScenario(node, 800), { seed: 1 }).verdict).toBe('violated')
})

test('a limit that is not a positive integer is refused', () => {
  expect(() => createScenario(inlineProgram(''), 0)).toThrow(/continuations/)
})

test('a loop is reported with its fault, saved and replayed', { tags: 'slow' }, async () => {
  const corpus = emptyFolder()
  const faults = [serviceFaults()]
  const options = { title: 'Retries', seeds: 2, corpus, continuations: 5_000, faults }
  const run = () =>
    simulated(options, async (sim) => {
      sim.node('api', () => createServer((_, response) => response.end()).listen(80))
      const ready = fetch('http://api/config')
      while (!(await ready.catch(() => null)));
    })
  await expect(run()).rejects.toThrow(/A loop at .*fault#1: .*GET \/config.*Keep: +commit/s)
  await expect(run()).rejects.toThrow(/The saved failure .* still fails/)
})

test('shrinking keeps a finite loop above the limit', { tags: 'slow' }, () => {
  const code = `(async () => { for (const _ of probe.operations()) for (let i = 0; i < 1500; i++) await null })()`
  const node = inlineProgram(code, { client: true, operations: () => Array(4).fill(0) })
  const finite = createScenario(node, 5_000)
  const { plan } = simulate(finite, { seed: 1 })
  const explanation = explainWithinBudget(finite, plan, 'no-crash', {})
  const replayed = simulate(finite, { plan: explanation.plan })
  expect(replayed).toMatchObject({ verdict: 'violated', hash: explanation.hash })
})

test.for(['an async node', 'a program'])(
  'the report of a long loop in %s does not capture a stack for each iteration',
  { tags: 'slow' },
  async (kind) => {
    const work = async (iterations: number) => {
      const step = async () => await new Promise((resolve) => resolve(0))
      for (let count = 0; count < iterations; count++) await step()
    }
    const countCaptures = async (iterations: number) => {
      const node =
        kind === 'a program' ? inlineProgram(`(${work})(${iterations})`) : () => work(iterations)
      const { captureStackTrace } = Error
      let count = 0
      Error.captureStackTrace = (target, callee) => {
        count++
        captureStackTrace(target, callee)
      }
      try {
        const test = simulated({ seed: 1, corpus: false }, async (sim) => {
          sim.node('worker', node)
          await sim.sleep(ms(10))
          throw new Error('Done')
        })
        await expect(test).rejects.toThrow('Done')
      } finally {
        Error.captureStackTrace = captureStackTrace
      }
      return count
    }
    const [shorter, longer] = [await countCaptures(6_000), await countCaptures(8_000)]
    expect(shorter).toBeGreaterThan(1_000)
    expect(longer - shorter).toBeLessThan(1_000)
  },
)
