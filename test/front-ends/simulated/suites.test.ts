// Every episode and profile of every suite for real code, on traffic that states no types.

import { program } from 'lightcone/host'
import { checkConformance } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { problemNames } from '../../../src/front-ends/simulated/suites/adapter.ts'
import { cases } from '../../cases.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'
import { encodings } from './suites/traffic-encodings.mjs'
import { transports } from './suites/traffic-transports.mjs'

const kindsOfTraffic = Object.keys(transports).flatMap((transport) =>
  Object.keys(encodings).map((encoding) => ({ transport, encoding })),
)

function createAdapter(problem: string, { transport, encoding }, readName = 'get') {
  const env = { SYSTEM: problem, TRANSPORT: transport, ENCODING: encoding }
  const start = ({ nodes }) =>
    program('./suites/traffic-replica.mjs', { env: { ...env, NODES: nodes.join() } })
  const request = async (host, name, value = null) => {
    const client = transports[transport](encodings[encoding]).connect(host)
    const result = await client.call(name, value)
    client.close()
    if (result === false) throw new Error('not the leader')
    return result
  }
  const submit = (host, item) => request(host, 'submit', item)
  if (problem === 'key-value')
    return {
      program: start,
      put: (host, key, value) => submit(host, `${key}=${value}`),
      delete: (host, key) => submit(host, `${key}==${Math.random()}`),
      get: async (host, key) => (await request(host, readName, key)).value,
    }
  const read = (host) => request(host, 'read')
  const readDecision = async (host) => (await read(host))[0]
  return { program: start, submit, read: problem === 'consensus' ? readDecision : read }
}

function check(problem, adapter, faults: string, options = {}) {
  const permanent = problem === 'key-value' && { permanent: ['crash'] }
  return checkConformance(problem, adapter, {
    corpus: false,
    budget: 0,
    seed: 1,
    servers: [3],
    tolerates: { crashes: true, ...permanent },
    swarm: { faults: [faults], outage: [2] },
    ...options,
  })
}

/** A suite lists its episodes and profiles when it refuses an unknown one. */
function listFaults(problem: string): string[] {
  try {
    check(problem, createAdapter(problem, kindsOfTraffic[0]!), 'unknown')
  } catch (error) {
    return /one of (.*), got/.exec((error as Error).message)![1]!.split(', ')
  }
  throw new Error('An unknown profile was accepted.')
}

const cells = ['key-value', ...problemNames].flatMap((problem) =>
  listFaults(problem).flatMap((faults) =>
    kindsOfTraffic.map((traffic) => ({ problem, faults, ...traffic })),
  ),
)

/** A step that is coprime to the nine kinds of traffic reaches them all. */
const step = cases(1, 31)

/** This profile depends most on the contents of messages. */
const isAlwaysRun = ({ problem, faults, encoding }) =>
  problem === 'key-value' && faults === 'comebacks' && encoding === 'binary'

it('the table has episodes and profiles', () => {
  expect(listFaults('key-value')).toEqual(expect.arrayContaining(['mixed', 'comebacks', 'none']))
  for (const problem of problemNames) expect(listFaults(problem)).toContain('all')
})

describe('a correct system passes', { tags: 'slow' }, () => {
  it.each(cells.filter((cell, index) => index % step === 0 || isAlwaysRun(cell)))(
    '$problem: $faults, $encoding over $transport',
    async ({ problem, faults, ...traffic }) => {
      const [run] = await check(problem, createAdapter(problem, traffic), faults)
      expect(run).toMatchObject({ verdict: 'passed', plan: { parameters: { faults } } })
    },
  )
})

describe('a stale read is reported', { tags: 'slow' }, () => {
  it.each(kindsOfTraffic.filter((_, index) => index % cases(1, 4) === 0))(
    '$encoding over $transport',
    async (traffic) => {
      const adapter = createAdapter('key-value', traffic, 'lookUp')
      const error = await catchFailure(check('key-value', adapter, 'isolated-leader'))
      expect(error.message).toContain("'linearizability' is violated")
    },
  )
})
