import { readdirSync } from 'node:fs'
import { seconds } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { catchFailure } from '../../../../../real-code/inline/run-once.ts'
import { check, createCorpus, createQuorumStore, fail, only } from '../stores.ts'
import { createLoggedStore, refuse, selectRun } from './stores.ts'

/** Loses all its data when a change of the server `name` returns. */
function createLosingStore(method: string, name: string, change = (_call, _log): unknown => {}) {
  const { adapter } = createLoggedStore(async (call, log) => {
    await change(call, log)
    if (call.method === method && call.name === name) await call.node.call('server', {})
  })
  const server = (node) => {
    const values = new Map()
    node.onMessage(({ key, value }) => {
      if (key === undefined) values.clear()
      return (value ? values.set(key, value) : values).get(key) ?? null
    })
  }
  return { ...adapter, server }
}

/** Returns the sentences that open the report, without the cost of a timeline. */
async function readOpening(adapter, episode) {
  const { failingRuns } = await check(adapter, {
    ...selectRun(episode),
    seeds: undefined,
    fails: /./,
  })
  return failingRuns[0]!.violations[0]!.message
}

const failRun = (adapter, episode, options = {}) =>
  fail(adapter, { ...selectRun(episode), seeds: undefined, ...options })

describe('a report', { tags: 'slow' }, () => {
  it('has one line for each change, however often it was refused', async () => {
    const refuseOften = ({ name }, log) =>
      name === 'n1' && log.filter(({ type }) => type === 'call').length < 30 && refuse()
    const opening = await readOpening(
      createLosingStore('addServer', 'n5', refuseOften),
      'replace-all',
    )
    expect(
      opening.replace(/.*(?=The changes)|The faults.*\n(?=If a server)/gs, ''),
    ).toMatchInlineSnapshot(`
      "The changes of membership:
        At 324 ms, n4 starts.
        At 354 ms, addServer(n1, "n4") is called, and returns at 354 ms.
        At 513 ms, removeServer(n3, "n1") is called, and fails at 513 ms with "not now". It is repeated 28 times: removeServer(n3, "n1") at 2.05 s returns at 2.05 s.
        At 2.35 s, n1 is switched off.
        At 2.504 s, n5 starts.
        At 2.534 s, addServer(n3, "n5") is called, and returns at 2.539 s.
      If a server refused one of these requests, make the adapter throw. If the store promises less, set consistency in the adapter.
      addServer must not return before the new server can take requests, nor removeServer before the old one can be switched off without loss."
    `)
  })

  it('names no server that never started', async () => {
    const error = await failRun(createLosingStore('addServer', 'n4'), 'stuck-hand-over', {
      budget: undefined,
      full: true,
    })
    expect(error.message).toContain('n4 starts')
    expect(error.message).not.toMatch(/\bn[56]\b/)
  })

  it('says why a call that has returned is repeated, and advises no switch', async () => {
    const opening = await readOpening(createLosingStore('addServer', 'n5'), 'overlapping-changes')
    expect(opening).toContain('Because another change may undo it, it is repeated once')
    expect(opening).not.toContain('overlap')
  })

  it('says when a call has failed, and claims no overlap with a later one', async () => {
    const refuseLate = ({ method }) =>
      method === 'removeServer' && new Promise((resolve) => setTimeout(resolve, 20)).then(refuse)
    const store = createLosingStore('addServer', 'n5', refuseLate)
    const opening = await readOpening(store, 'revoked-change')
    const [, calledAt, failedAt] = /At (\d+) ms, removeServer.*? fails at (\d+) ms/.exec(opening)!
    expect(Number(failedAt) - Number(calledAt)).toBe(20)
    expect(opening).not.toContain('overlap')
  })

  it("of a server's own error has the changes too", async () => {
    const crash = ({ name }) => name === 'n4' && setTimeout(refuse, 1)
    const { message } = await failRun(createLoggedStore(crash).adapter, 'replace-all')
    expect(message).toMatch(/addServer\(n\d, "n4"\) is called, and returns.*must not return/s)
  })
})

describe('a saved failure', { tags: 'slow' }, () => {
  const save = async (adapter, episode) => {
    const options = { title: 'store', corpus: createCorpus(), tolerates: { duplicates: false } }
    await catchFailure(check(adapter, { ...options, ...only(episode), budget: 0 }))
    expect(readdirSync(options.corpus)).toHaveLength(1)
    return { ...options, seeds: 1, diagnostics: { 'stale-failure': 'error' } }
  }

  it('with changes replays, and passes with the fix', async () => {
    const store = createLosingStore('removeServer', 'n1')
    const options = await save(store, 'replace-all')
    expect((await fail(store, options)).message).toContain('still fails')
    await check(createLoggedStore().adapter, { ...options, diagnostics: undefined })
  })

  it.each([
    ['addServer', { addServer: undefined, removeServer: undefined }],
    ['removeServer', { removeServer: undefined }],
  ])('says that the adapter has no %s', async (method, members) => {
    const store = createLosingStore('removeServer', 'n1')
    const error = await fail({ ...store, ...members }, await save(store, 'replace-all'))
    expect(error.message).toContain(`and the adapter has no ${method}.`)
  })

  it('makes its overlapping changes one at a time once they are not tolerated', async () => {
    const failIfOverlapping = (_, log) => {
      const started = log.filter(({ type }) => type === 'start').length
      if (started === 5 && !log.some(({ type }) => type === 'return')) setTimeout(refuse, 1)
    }
    const { adapter } = createLoggedStore(failIfOverlapping)
    const options = await save(adapter, 'overlapping-changes')
    const tolerates = { ...options.tolerates, overlappingChanges: false }
    const error = await fail(adapter, { ...options, tolerates })
    expect(error.message).toContain('and tolerates.overlappingChanges is false.')
  })

  it('of a rough run replays after the adapter has gained addServer', async () => {
    const store = createQuorumStore({ isDurable: false })
    const options = { title: 'store', corpus: createCorpus(), tolerates: { crashes: true } }
    const { hash } = await fail(store, {
      ...options,
      seed: 'rough run 1 of overwrites',
      seeds: undefined,
      save: true,
    })
    const changing = { ...store, addServer() {}, removeServer() {} }
    const error = await fail(changing, { ...options, deadline: seconds(30) })
    expect([error.hash, error.message]).toEqual([hash, expect.stringContaining('still fails')])
  })
})
