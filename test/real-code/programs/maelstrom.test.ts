import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { explain, type Scenario, scenario, simulate } from '../../../src/engine.ts'
import { type MaelstromOptions, maelstrom } from '../../../src/entries/maelstrom.ts'
import { runAndGetOutput, writeTempFile } from './inline-programs.ts'
import { createScenario, solutions } from './solutions.ts'

const seeds = [1, 2, 3]

describe.each(solutions)('the workload $workload', (solution) => {
  it('passes with a correct program', { tags: 'slow' }, () => {
    for (const seed of [1, 2]) {
      const { violations, properties } = simulate(createScenario(solution), { seed })
      expect(violations).toEqual([])
      expect(properties.find(({ name }) => name === solution.property)!.exercised).toBeGreaterThan(
        5,
      )
    }
  })

  it.each(solution.bugs)('catches %j', { tags: 'slow' }, (bug) => {
    const isCaught = (seed: number) =>
      simulate(createScenario(solution, bug), { seed }).violations[0]?.property ===
      solution.property
    expect(seeds.some(isCaught)).toBe(true)
  })
})

it('a lost broadcast shrinks to one operation and one fault', { tags: 'slow' }, () => {
  const solution = solutions.find(({ workload }) => workload === 'broadcast')!
  const world = createScenario(solution, solution.bugs[0], 4)
  const failed = seeds
    .map((seed) => simulate(world, { seed }))
    .find(({ verdict }) => verdict === 'violated')!
  const { plan } = explain(world, failed.plan, solution.property)
  expect(Object.values(plan.operations).flat()).toHaveLength(1)
  expect(plan.faults.length).toBeLessThan(2)
})

it.each([
  [`reply({ type: 'echo_ok', echo: 'other' })`, 'sent "echo 1", and got "other"'],
  [`reply({ type: 'echo_ok' })`, "any value in 'echo'"],
  [`reply({ type: 'error', code: 10 })`, 'nothing that n1 was asked at the end succeeded'],
  [`console.log('hello')`, 'got hello; print all else with console.error'],
  [`src === 'c1' ? send('n1', { untyped: 1 }) : console.log(body)`, 'got { untyped: 1 }'],
  [
    `body.ts === 2 ? console.log(src, body.ts) : send('lin-tso', { type: 'ts', msg_id: 1 })`,
    'got lin-tso 2',
  ],
])('a node that runs %s fails with a specific message', (code, message) => {
  const file =
    writeTempFile(`const send = (dest, body) => process.stdout.write(JSON.stringify({ dest, body }) + '\\n')
    for await (const line of require('readline').createInterface(process.stdin)) {
      const { src, body } = JSON.parse(line), reply = (answer) => send(src, { ...answer, in_reply_to: body.msg_id })
      if (body.type === 'init') setTimeout(reply, 300, { type: 'init_ok' }); else ${code}
    }`)
  expect(
    runAndGetOutput(
      scenario({ title: 'Echo', ...maelstrom(file, { workload: 'echo', nodes: 1 }) }),
    ),
  ).toEqual([expect.stringContaining(message)])
})

it.each([
  [{ workload: 'brodcast' }, "Did you mean 'broadcast'"],
  [{ workload: 'echo', node: 3 }, "Did you mean 'nodes'"],
  [{ workload: 'echo', nodes: 0 }, 'a whole number, 1 or more'],
  [{ workload: 'echo', firstNode: 2 }, 'one of 0, 1'],
  [{ workload: 'echo', consistency: 'serialisable' }, 'Expected a consistency model'],
])('the options %j are refused', (options, message) => {
  expect(() => maelstrom('./node.js', options as MaelstromOptions)).toThrow(message)
})

/** A single node that answers each request by `answer`, an expression of `body` and `state`. */
function createSingleNode(options: MaelstromOptions, answer: string): Scenario {
  const file = writeTempFile(`const state = {}
    for await (const line of require('readline').createInterface(process.stdin)) {
      const { src, dest, body } = JSON.parse(line)
      const answer = body.type === 'init' ? {} : (${answer})
      console.log(JSON.stringify({ dest: src, body: { type: body.type + '_ok', ...answer, in_reply_to: body.msg_id } }))
    }`)
  return scenario({
    title: 'One node',
    ...maelstrom(file, { nodes: 1, operations: 60, ...options }),
  })
}

const listViolations = (world: Scenario, seed = 1) =>
  simulate(world, { seed }).violations.map(({ property, message }) => `${property}: ${message}`)

describe('a store', () => {
  const createStore = (refused: string, code: number, operations = 60) =>
    createSingleNode(
      { workload: 'lin-kv', operations },
      `body.type === '${refused}' ? { type: 'error', code: ${code} }
        : body.type === 'read' ? { value: state[body.key] ?? null }
        : body.type === 'cas' && state[body.key] !== body.from ? { type: 'error', code: 22 }
        : void (state[body.key] = body.value ?? body.to)`,
    )

  it.each([
    ['write', 11],
    ['write', 13],
    ['cas', 22],
  ])('that answers every %s with the error %i fails', (refused, code) => {
    expect(listViolations(createStore(refused, code, 120))).toEqual([
      expect.stringContaining(`every kind of operation succeeds: no ${refused} succeeded`),
    ])
  })

  it('passes if it is unavailable until the final reads, however many clients there are', () => {
    const world = createSingleNode(
      { workload: 'lin-kv', clientsPerNode: 40, operations: 3 },
      `body.msg_id <= 3 ? { type: 'error', code: 11 } : { value: null }`,
    )
    expect(listViolations(world)).toEqual([])
  })

  it('passes if no compare-and-set happens to expect the right value', () => {
    const { history, verdict } = [1, 2, 3, 4, 5]
      .map((seed) => simulate(createStore('nothing', 0, 20), { seed }))
      .find(
        (run) =>
          !run.history.some(
            ({ input, outcome }) => outcome === 'ok' && (input as { f: string }).f === 'cas',
          ),
      )!
    expect([history.some(({ outcome }) => outcome === 'failed'), verdict]).toEqual([true, 'passed'])
  })
})

describe('a log', () => {
  /** Each poll returns one message per log, of the first `kept`. */
  const createLog = (kept: number) =>
    createSingleNode(
      { workload: 'kafka' },
      `body.type === 'send' ? { offset: (state[body.key] ??= []).push([state[body.key].length, body.msg]) - 1 }
        : body.type !== 'poll' ? { offsets: {} }
        : { msgs: Object.fromEntries(Object.entries(body.offsets).map(([key, from]) =>
            [key, (state[key] ?? []).slice(0, ${kept}).slice(from, from + 1)])) }`,
    )

  it.each([0, 2])('that keeps only %i of its acknowledged messages fails', (kept) => {
    expect(listViolations(createLog(kept))).toEqual([expect.stringMatching(/^intact logs: unseen/)])
  })

  it('that returns one log at a time is polled to its end', { tags: 'slow' }, () => {
    const world = createSingleNode(
      { workload: 'kafka', clientsPerNode: 4 },
      `body.type === 'send' ? { offset: (state[body.key] ??= []).push([state[body.key].length, body.msg]) - 1 }
        : body.type !== 'poll' ? { offsets: {} }
        : { msgs: Object.fromEntries(Object.entries(body.offsets).filter(([key, from]) => state[key]?.[from])
            .slice(0, 1).map(([key, from]) => [key, [state[key][from]]])) }`,
    )
    expect([1, 2, 3, 4].flatMap((seed) => listViolations(world, seed))).toEqual([])
  })

  it('that returns one message at a time is polled to its end', () => {
    const { violations, history } = simulate(createLog(99), { seed: 1 })
    expect(violations).toEqual([])
    expect(history.filter(({ input }) => 'atLast' in (input as object)).length).toBeGreaterThan(1)
  })
})

it('nodes can be named from n0', () => {
  const world = createSingleNode(
    { workload: 'unique-ids', nodes: 2, firstNode: 0, operations: 1 },
    '{ id: dest + body.msg_id }',
  )
  const { history, verdict } = simulate(world, { seed: 1 })
  expect([verdict, ...history.map(({ output }) => output).sort()]).toEqual([
    'passed',
    'n01',
    'n02',
    'n11',
    'n12',
  ])
})

it('the examples read U+2028 and U+2029 under a real Node.js', { tags: 'slow' }, () => {
  const src = 'c\u2028\u2029'
  const input = `${JSON.stringify({ src, body: { type: 'generate', msg_id: 1 } })}\n`
  const output = execFileSync(process.execPath, ['examples/maelstrom/ids.js'], { input })
  expect(JSON.parse(String(output))).toMatchObject({ dest: src, body: { type: 'generate_ok' } })
})
