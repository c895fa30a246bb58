import { seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { describe, expect, it } from 'vitest'
import { describePass } from '../../../../../../src/front-ends/simulated/suites/key-value/pass-report.ts'
import { findCurrentNode } from '../../../../../../src/real-code/inline/node/incarnation.ts'
import { check, createQuorumStore, fail, only } from '../stores.ts'
import { createLoggedStore, refuse, selectRun } from './stores.ts'

const names = ['n3', 'n1', 'n2']
const fails =
  /'servers know the members' is violated.\nThe members are n1, n2 and n3, but n2 reports n1 and n2\./
const never = () => new Promise(() => {})
const getEnvironment = () => findCurrentNode()!.instance.environment
const isAdapterCheck = () => getEnvironment().control.plan.seed === 'adapter-check'
const { addServer: _add, removeServer: _remove, ...store } = createLoggedStore().adapter
const run = { ...only('contention'), tolerates: { duplicates: false } }

/** Only n2 answers with `report`, and only after the adapter has been tried out. */
const createStore = (report: () => unknown) => ({
  ...store,
  members: ({ name }) => (name === 'n2' && !isAdapterCheck() ? report() : new Set(names)),
})

async function summarize(adapter, options = run): Promise<string> {
  const runs = await check(adapter, options)
  return describePass(runs, { adapter, consistency: 'linearizable', tolerates: {} }, [])
}

describe('the members that a server reports', () => {
  it("must become the operator's list within the deadline", async () => {
    const late = createStore(() => (getEnvironment().now < seconds(40) ? names.slice(1) : names))
    await check(late, { ...run, fails })
    expect(await summarize(late, { ...run, deadline: seconds(40) })).not.toContain('members at')
  })

  it('are requested again after a refusal', () =>
    check(
      createStore(() => (getEnvironment().now < seconds(3) ? refuse() : names.slice(1))),
      { ...run, fails },
    ))

  it('stay wrong if it then refuses', () =>
    check(
      createStore(() => (getEnvironment().now > seconds(5) ? refuse() : names.slice(1))),
      { ...run, fails },
    ))

  it.each([refuse, never])('are named as not compared if it has no answer', async (report) => {
    expect(await summarize(createStore(report))).toMatch(/^Not checked: .*the members at/m)
  })

  it('must be answered with hangingRequests: false', () =>
    check(createStore(never), {
      ...run,
      tolerates: { ...run.tolerates, hangingRequests: false },
      fails: /n2 never answers a request for the members/,
    }))

  it('need no fault in the report, if they are never answered', { tags: 'slow' }, async () => {
    const options = { ...only('contention'), tolerates: { hangingRequests: false } }
    const adapter = { ...createQuorumStore(), members: never }
    const { message } = await fail(adapter, { ...options, budget: undefined })
    expect(message).toContain('never answers a request for the members')
    expect(message).not.toMatch(/^(!|The faults)/m)
  })

  it.each([
    ['is refused', () => false],
    [
      'has a call that is still open',
      (_call, log) => log.filter(({ type }) => type === 'call').length > 1 || never(),
    ],
  ])('are not compared if a change %s', { tags: 'slow' }, async (_, change) => {
    const members = () => (isAdapterCheck() ? names : [])
    const { adapter } = createLoggedStore(change, { members })
    const error = await fail(adapter, selectRun('join-and-leave'))
    expect(error.message).toMatch(/^The test is undecided/)
  })

  it('are checked for a program', { tags: 'slow' }, async () => {
    const request = (host, path) => fetch(`http://${host}/${path}`).then((reply) => reply.json())
    const server = program('../../central-server.mjs')
    const adapter = {
      server,
      program: () => server,
      put: (host, key, value) => request(host, `put/${key}/${value}`),
      get: (host, key) => request(host, `get/${key}`),
    }
    const { members } = createStore(() => names.slice(1))
    await check({ ...adapter, members: async (name) => members({ name }) }, { ...run, fails })
    await check({ ...adapter, members: async () => names }, run)
  })
})

it('a test in which no server has reported its members is undecided', async () => {
  const { message } = await fail({ ...store, members: refuse }, run)
  expect(message).toMatch(/^The test is undecided.*not-exercised:members/s)
})

it.each([
  [() => names.map((name) => `${name}:80`), /n1 reports n1:80, n2:80 and n3:80, before any fault/],
  [() => 'n1,n2,n3', /members\(n1\) to return a list of names/],
  [() => names.map((id) => ({ id })), /members\(n1\) to return a list of names/],
  [(node) => node.list(), /members\(n1\) ran into a programming error/],
])('a mistake in members is a usage error', async (members, message) => {
  expect(await fail({ ...store, members }, run)).toMatchObject({
    name: 'UsageError',
    message: expect.stringMatching(message),
  })
})
