import * as fc from 'fast-check'
import { simulated } from 'lightcone/inline'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { createPacer, isJob, log, signalSelf, skipStartDelay } from './processes.mjs'

afterEach(() => log('afterEach'))
afterAll(() => log('afterAll'))

async function runPaced(name, body) {
  const pace = createPacer(name)
  const runs = await simulated({ seeds: 300, corpus: false }, (sim) => body(pace(), sim))
  expect(runs.map(({ plan }) => Number(plan.seed) - 1)).toEqual([...Array(300).keys()])
}

const runUntilLoss = () => runPaced('loss', () => {})

test.each(['SIGKILL', 'SIGSTOP'])('%s', (signal) =>
  runPaced(signal, (calls) => {
    if (isJob && calls === 4) signalSelf(signal)
  }),
)

test('another first run', () => runPaced('first', (_, sim) => sim.sleep(isJob ? 1 : 2)))

test('other runs after the first', () =>
  runPaced('later', (calls, sim) => sim.sleep(isJob && calls === 3 ? 1 : 2)))

test('a failure only in the job', () =>
  runPaced('failure', (calls) => {
    if (isJob && calls === 4) throw new Error('only here')
  }))

test('state that changes the first run', () => {
  let firstDraw
  return runPaced('state', (calls, sim) => {
    const draw = Math.random()
    firstDraw ??= draw
    return sim.sleep(isJob && calls > 2 && draw === firstDraw ? 1 : 2)
  })
})

describe('hook', () => {
  beforeAll(() => {
    if (isJob) throw new Error('the port is taken')
  })
  test('that fails', runUntilLoss)
})

describe('hook that', () => {
  beforeAll(() => simulated({ seeds: 1 }, () => {}))
  test('simulates', runUntilLoss)
})

test(isJob ? 'unstable' : 'unstable title', () => {
  log('renamed test')
  return runUntilLoss()
})

test('second call', async () => {
  await simulated({ seeds: 1 }, () => {})
  await simulated({ seeds: 3 }, skipStartDelay)
})

test('property', async () =>
  await fc.assert(
    fc.asyncProperty(fc.nat(), async () => {
      await simulated({ seeds: 3 }, skipStartDelay)
    }),
    { numRuns: 2 },
  ))

test('counted assertions', () => {
  expect.assertions(1)
  return simulated({ seeds: 3 }, () => {
    skipStartDelay()
    expect(1).toBe(1)
  })
})
