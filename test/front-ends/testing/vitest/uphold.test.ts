import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import '../../../../src/front-ends/testing/vitest.ts'
import { crash, planOf, sometimes } from '../../../../src/engine.ts'
import { createFailureRecord } from '../../../../src/failures/recording/create-failure-record.ts'
import { digestMessage } from '../../../../src/failures/replay/message-summary.ts'
import { checkSynchronously } from '../../../../src/front-ends/testing/fast-check/compatibility.ts'
import { readCorpus, saveFailure } from '../../../../src/platform/corpus/corpus.ts'
import { parseToken } from '../../../../src/platform/corpus/token.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import { always } from '../../../../src/simulator/properties/always.ts'
import { mean } from '../../../../src/simulator/properties/distribution.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'
import lock, { client, lockIsHeld, mutualExclusion, persistentLock } from '../lock-server.ts'
import { createCorpus } from '../temporary-corpus.ts'
import { messageOf, withoutTokens } from './message-of.ts'

const failure = messageOf(() =>
  expect(lock).toUphold(mutualExclusion, { seeds: 20, budget: seconds(60) }),
)
const token = /(lc1_[\w-]+)/.exec(failure)![1]!

it('a run is said to come from its seed only if that gives its plan', { tags: 'slow' }, () => {
  const seed = /Found with seed (\d+)/.exec(failure)![1]!
  const plan = planOf(lock, seed)
  const report = (plan) =>
    messageOf(() => expect(simulate(lock, { plan })).toUphold(mutualExclusion))
  expect(report(plan)).toContain(`Found with seed ${seed}.`)
  expect(report({ ...plan, until: lock.until + 1 })).toContain('The given run fails.')
})

describe('a scenario', () => {
  it('that fails is explained on one screen', async () => {
    await expect(withoutTokens(failure)).toMatchFileSnapshot('lock-seeds.txt')
  })

  it('is checked against every property of the given name', { tags: 'slow' }, () => {
    const { name } = mutualExclusion
    const copy = { ...lock, holds: [always(name, client, () => true), mutualExclusion] }
    expect(messageOf(() => expect(copy).toUphold(name, { seeds: 20 }))).toContain(name)
  })

  it('with two bugs has both reported and saved', { tags: 'slow' }, () => {
    const fragile = defineNode('fragile', {
      initial: () => ({}),
      boot(_state, ctx) {
        if (ctx.random.int(0, 1) === 0) throw new TypeError('one')
        throw new RangeError('another')
      },
    })
    const holds = [always('true', fragile, () => true)]
    const world = scenario({ title: 'Fragile', nodes: { n: fragile() }, until: ms(1), holds })
    const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
    const options = { seeds: 10, corpus, save: true, file: 'fragile.ts' }
    const text = messageOf(() => expect(world).toUphold('true', options))
    const saved = readCorpus(corpus).saved.map(({ failure }) => failure.messageDigest)
    rmSync(corpus, { recursive: true })
    expect(text).toMatch(/A different failure occurs in \d runs, such as seed \d+: no-crash: /)
    for (const error of ['TypeError: one', 'RangeError: another']) {
      expect(text).toContain(error.split(':')[0])
      expect(saved).toContain(digestMessage(`a handler of n (fragile) threw ${error}`))
    }
  })

  it('that is correct upholds its property in all seeds', { tags: 'slow' }, () => {
    expect(persistentLock).toUphold(mutualExclusion, { seeds: 50 })
    expect(persistentLock).toUphold('mutual exclusion', { seeds: [51, 60] })
  })

  it('that is broken does not uphold it', { tags: 'slow' }, () => {
    expect(lock).not.toUphold(mutualExclusion)
    expect(
      messageOf(() => expect(persistentLock).not.toUphold(mutualExclusion, { seeds: 9 })),
    ).toBe(
      "Expected some of 9 seeds of 'A lock server that remembers lends the lock once' to violate 'mutual exclusion', but all uphold it.",
    )
  })

  it('can be checked against properties that it does not declare', { tags: 'slow' }, () => {
    const nobody = always('nobody holds', client, (clients) => clients.every(({ holds }) => !holds))
    expect(messageOf(() => expect(persistentLock).toUphold(nobody, { seeds: 1 }))).toMatch(
      /^✗ nobody holds is/,
    )
  })

  it('does not pass a property that no seed exercised', () => {
    const idle = defineNode<{ on: boolean }, { type: 'x' }>('idle', {
      initial: () => ({ on: false }),
    })
    const quiet = scenario({ title: 'Nobody comes', nodes: cluster(2, idle()), until: ms(1) })
    const never = { ...mutualExclusion, name: 'never asked', kinds: [] }
    expect(messageOf(() => expect(quiet).toUphold(never, { seeds: 3 }))).toMatch(
      /Nobody comes: 'never asked' was never exercised in 3 seeds, so it held only vacuously\. .* set diagnostics: \{ 'not-exercised:never asked': 'off' \}/,
    )
  })

  it('does not pass while its runs are undecided', () => {
    const short = { ...persistentLock, events: 10 }
    expect(messageOf(() => expect(short).toUphold(mutualExclusion, { seeds: 3 }))).toMatch(
      /^3 of 3 seeds could not be decided/,
    )
  })

  it('is checked as a whole if no property is named', () => {
    const quiet = { ...persistentLock, faults: [], seeds: 2 }
    const nobody = always('nobody holds', client, (clients) => clients.every(({ holds }) => !holds))
    const broken = { ...quiet, holds: [mutualExclusion, nobody] }
    expect(quiet).toUphold()
    expect(broken).not.toUphold()
    expect(simulate(quiet, { seed: 1 })).toUphold()
    expect(simulate(broken, { seed: 1 })).not.toUphold()
    expect({ ...quiet, violates: [nobody] }).toUphold()
    const unshown = { ...quiet, holds: [], violates: [mutualExclusion] }
    expect(messageOf(() => expect(unshown).toUphold())).toMatch(
      /under violates, but held in 2 seeds/,
    )
    expect(messageOf(() => expect({ ...quiet, until: ms(5) }).toUphold())).toMatch(/not reached/)
    expect(() => expect(quiet).toUphold(undefined as never, {})).toThrow('Expected a property')
  })

  it('whose handler throws does not uphold anything', { tags: 'slow' }, () => {
    const faulty = defineNode<{ on: boolean }, { type: 'x' }, Record<never, never>, 'wake'>(
      'faulty',
      {
        initial: () => ({ on: false }),
        boot: (_state, ctx) => ctx.after(ms(1), 'wake'),
        timeout: {
          wake() {
            throw new Error('asleep')
          },
        },
      },
    )
    const off = always('off', faulty, (nodes) => nodes.every(({ on }) => !on))
    const world = scenario({ title: 'It throws', nodes: cluster(2, faulty()), until: ms(9) })
    expect(messageOf(() => expect(world).toUphold(off, { seeds: 2 }))).toMatch(
      /^✗ Uncaught Error at uphold.test.ts:\d+ in n1 after 1 ms.*\s+Error: asleep/,
    )
  })
})

describe('a run', () => {
  it('that fails is explained', { tags: 'slow' }, async () => {
    const run = simulate(lock, { seed: 1 })
    const text = messageOf(() => expect(run).toUphold(mutualExclusion, { budget: seconds(60) }))
    await expect(withoutTokens(text)).toMatchFileSnapshot('lock-run.txt')
  })

  it('has the final states of its nodes', () => {
    const { states } = simulate(lock, { seed: 1, until: ms(30) })
    expect(Object.keys(states)).toEqual(['server', 'c1', 'c2'])
    expect(states[(states.server as { holder: string }).holder]).toEqual({ holds: true })
  })

  it('that upholds a property passes, and fails with .not', () => {
    const run = simulate(persistentLock, { seed: 1 })
    expect(run).toUphold(mutualExclusion)
    expect(messageOf(() => expect(run).not.toUphold(mutualExclusion))).toBe(
      "Expected the run not to uphold 'mutual exclusion', but it does.",
    )
  })

  it("that ended at another property's violation is checked to its full length", () => {
    const early = always('nobody holds', client, (clients) => clients.every(({ holds }) => !holds))
    const run = simulate({ ...lock, holds: [early, mutualExclusion] }, { seed: 1 })
    expect(run.violations.map(({ property }) => property)).toEqual(['nobody holds'])
    expect(run).not.toUphold(mutualExclusion)
  })

  it('that was cut before its end is undecided', () => {
    const run = simulate(persistentLock, { seed: 1, until: ms(20) })
    expect(messageOf(() => expect(run).toUphold(mutualExclusion))).toMatch(
      /^The run could not be decided/,
    )
  })

  it('that was cut before its end is undecided in spite of an expected violation', () => {
    const subject = { ...persistentLock, violates: [always('never', client, () => false)] }
    const run = simulate(subject, { seed: 1, until: ms(20) })
    expect(messageOf(() => expect(run).toUphold())).toMatch(/^The run could not be decided/)
  })

  it('is explained only when the message is read, because fast-check tries many failing runs', {
    tags: 'slow',
  }, () => {
    const failing = checkSynchronously(
      fc.nat(),
      (seed) => {
        expect(simulate(lock, { seed })).toUphold(mutualExclusion)
      },
      {},
    )
    expect(failing.failed).toBe(true)
    expect(Object.getOwnPropertyDescriptor(failing.errorInstance, 'message')?.get).toBeDefined()
    expect((failing.errorInstance as Error).message).toMatch(/mutual exclusion is violated/)
  })
})

describe('a saved failure', () => {
  it('is the shrunk failure from the explanation', () => {
    expect(parseToken(token)).toMatchObject({
      scenario: 'test/front-ends/testing/lock-server',
      property: 'mutual exclusion',
    })
  })

  it('fails while the bug exists, and passes once it is fixed', { tags: 'slow' }, () => {
    expect(lock).not.toUphold('mutual exclusion', { token })
    expect(persistentLock).toUphold('mutual exclusion', { token })
    expect(messageOf(() => expect(lock).toUphold('mutual exclusion', { token }))).toMatch(
      /^✗ mutual exclusion is violated at c\d after [\s\S]*\n\nThe given token fails\. Add /,
    )
  })

  it('that is fixed is reported as such with .not', () => {
    expect(
      messageOf(() => expect(persistentLock).not.toUphold('mutual exclusion', { token })),
    ).toBe(
      "Expected the saved run to violate 'mutual exclusion' still, but the property holds in it now.",
    )
  })

  it('is checked against the other properties once its own is renamed', { tags: 'slow' }, () => {
    const renamed = { ...lock, holds: [{ ...mutualExclusion, name: 'one holder' }] }
    expect(renamed).not.toUphold({ token })
    expect(renamed).not.toUphold('one holder', { token })
    expect(messageOf(() => expect(renamed).toUphold({ token }))).toContain('one holder')
  })

  it('applies to one property only', () => {
    const other = always('other', client, () => true)
    expect(messageOf(() => expect(lock).toUphold(other, { token }))).toBe(
      "Expected a saved run that violated 'other', got one of 'mutual exclusion'.",
    )
  })
})

describe('the corpus', () => {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-corpus-'))
  afterAll(() => rmSync(corpus, { recursive: true }))
  const file = 'lock'
  const path = () => {
    const [only, ...others] = readCorpus(corpus).saved
    expect(others).toEqual([])
    return only!.path
  }

  it('saves a new failure, shrunk, on request', () => {
    expect(
      messageOf(() => expect(lock).toUphold(mutualExclusion, { seeds: 5, corpus, file })),
    ).not.toContain(corpus)
    expect(readCorpus(corpus).saved).toEqual([])
    const text = messageOf(() =>
      expect(lock).toUphold(mutualExclusion, { seeds: 5, corpus, file, save: true }),
    )
    expect(text).toContain('Keep:   commit')
    expect(text.split(path())).toHaveLength(2)
    expect(text).toContain(`commit ${path()}`)
    expect(readCorpus(corpus).saved[0]!.failure.plan.faults).toHaveLength(1)
  })

  it('is replayed before any seed, and names the file that fails', () => {
    const text = messageOf(() => expect(lock).toUphold(mutualExclusion, { seeds: 1, corpus, file }))
    expect(text).toContain(`The saved failure ${path()} still fails.`)
    expect(text).not.toContain('Keep:   commit')
    expect(lock).not.toUphold(mutualExclusion, { seeds: 1, corpus, file })
    expect(persistentLock).toUphold(mutualExclusion, { seeds: 1, corpus, file })
    expect(lock).not.toUphold(mutualExclusion, { seeds: 1, corpus: false, file })
  })

  it('applies to one property only', () => {
    const other = always('other', client, () => true)
    expect(lock).toUphold(other, { seeds: 1, corpus, file })
  })

  it('has failures that can be replayed alone', () => {
    expect(lock).not.toUphold({ replay: path() })
    expect(persistentLock).toUphold({ replay: path() })
    expect(() => expect(lock).toUphold({ replay: 'none.json' })).toThrow('no such file')
  })

  it('never skips a saved failure silently', () => {
    const fits = readFileSync(path(), 'utf8')
    const upheld = () =>
      expect(persistentLock).toUphold(mutualExclusion, { seeds: 1, corpus, file })
    writeFileSync(path(), fits.replaceAll('"server"', '"waiter"'))
    expect(messageOf(upheld)).toMatch(
      /^The saved failure .* cannot be replayed: Expected .*'waiter'[\s\S]*delete the file\.$/,
    )
    writeFileSync(path(), fits.slice(0, 40))
    expect(messageOf(upheld)).toMatch(
      /^The saved failure .* cannot be read: Expected .* to be the JSON of a failure/,
    )
  })

  it.each([
    ['a property that the scenario does not declare', lock, always('other', client, () => false)],
    ['a scenario that has no file', { ...lock, title: 'In no file' }, mutualExclusion],
  ])('keeps the failure of %s for its test', { tags: 'slow' }, (_, subject, property) => {
    const own = createCorpus().corpus
    const test = () => expect(subject).toUphold(property, { save: true, corpus: own, budget: 1 })
    expect(messageOf(test)).toMatch(/commit \S+\/uphold\.test\.ts\/the-corpus-keeps-/)
    // The second call has another name.
    expect(messageOf(test)).toContain('The saved failure')
  })
})

describe('invalid use', () => {
  it.each([
    [
      'a mistyped name',
      () => expect(lock).toUphold('mutual exlcusion'),
      /Did you mean 'mutual exclusion'\?/,
    ],
    [
      'a property after the options',
      () => expect(lock).toUphold('no-crash', { seeds: 1 }, mutualExclusion),
      /An extra argument/,
    ],
    [
      'a sometimes',
      () => expect(lock).toUphold(lockIsHeld),
      /write toHaveExercised\('a client holds the lock'\)/,
    ],
    [
      'neither run nor scenario',
      () => expect(7).toUphold(mutualExclusion),
      /^Expected a run or a scenario/,
    ],
    [
      'a copy of a run',
      () => expect({ ...simulate(lock, { seed: 1 }) }).toUphold(mutualExclusion),
      /a copy of one/,
    ],
    ['no seeds', () => expect(lock).toUphold(mutualExclusion, { seeds: 0 }), /seeds.*1 or more/],
    [
      'a misspelt option',
      () => expect(lock).toUphold(mutualExclusion, { seed: 3 } as never),
      /Did you mean 'seeds'/,
    ],
    [
      'seeds for a run',
      () => expect(simulate(lock, { seed: 1 })).toUphold(mutualExclusion, { seeds: 3 }),
      /a single run/,
    ],
  ])('%s is reported', (_what, expectation, message) => {
    expect(messageOf(expectation)).toMatch(message)
  })
})

describe('a distribution', () => {
  const node = defineNode('node', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.measure('value', ctx.random.int(90, 110)),
  })
  const world = scenario({ title: 'Values', nodes: { n: node() }, until: 1 })

  it('is upheld by many seeds together', () => {
    expect(world).toUphold(mean('near 100', 'value', { near: 100 }), { seeds: 30 })
    expect(world).not.toUphold(mean('below 50', 'value', { below: 50 }), { seeds: 30 })
    expect(
      messageOf(() =>
        expect(world).toUphold(mean('below 50', 'value', { below: 50 }), { seeds: 30 }),
      ),
    ).toMatch(
      /^Expected 'below 50' to hold over 30 seeds, but the mean of 'value' is \d+\.?\d* ± .*, expected below 50\.$/,
    )
  })

  it('cannot be checked on a single run', () => {
    const run = simulate(world, { seed: 1 })
    expect(() => expect(run).toUphold(mean('near 100', 'value', { near: 100 }))).toThrow(
      "write expect(scenario).toUphold('near 100')",
    )
  })
})

describe('a run with an injected fault', () => {
  const node = defineNode('node', {
    initial: () => ({ startedAt: 0 }),
    boot(state, ctx) {
      state.startedAt = ctx.now
    },
  })
  const neverRestarts = always('never restarts', node, ([state]) => !state?.startedAt)
  const run = (holds) => {
    const simulation = new Simulation(
      scenario({ title: 'Restart', nodes: { n1: node() }, until: ms(50), holds }),
      { seed: 1 },
    )
    simulation.runUntil(ms(10))
    simulation.inject(crash('n1', { lasts: ms(5) }))
    return simulation.run()
  }

  it('fails a property that it violated', () => {
    for (const named of [[], [neverRestarts], ['never restarts']]) {
      expect(() => expect(run([neverRestarts])).toUphold(...named)).toThrow(
        "After the injected faults, 'never restarts' does not hold",
      )
      expect(run([neverRestarts])).not.toUphold(...named)
    }
  })

  it('is not repeated without the fault for another property', () => {
    const passing = run([always('true', node, () => true)])
    expect(passing).toUphold()
    expect(passing).toUphold('no-crash')
    expect(() => expect(passing).toUphold(neverRestarts)).toThrow('manually injected faults')
  })
})

it.for([5, 10])(
  'checks a run of a swarm against the property of its variant (%d)',
  (defaultCap) => {
    const node = defineNode('node', { initial: () => ({ count: 9 }) })
    const createLimit = (cap) => always('cap', node, ([{ count }]) => count <= cap)
    const subject = scenario({ cap: defaultCap }, ({ cap }) => ({
      title: 'Caps',
      swarm: { cap: [5, 10] },
      nodes: { a: node() },
      until: 1,
      holds: [createLimit(cap)],
      reaches: [sometimes('full', node, ([{ count }]) => count >= cap)],
    }))
    const runs = [1, 2, 3, 4, 5, 6].map((seed) => simulate(subject, { seed }))
    const findRun = (cap) => runs.find(({ plan }) => plan.parameters.cap === cap)
    expect(findRun(5)).not.toUphold(subject.holds[0])
    expect(findRun(10)).toUphold(subject.holds[0])
    expect(findRun(10)).not.toUphold(createLimit(5))
    expect(findRun(5)).toHaveExercised(subject.reaches[0])
    expect(findRun(10)).not.toHaveExercised(subject.reaches[0])
  },
)

it('checks a replayed failure against the other properties, unless one is named', () => {
  const node = defineNode('node', { initial: (options) => ({ ...options }) })
  const createBank = (state) =>
    scenario({
      title: 'Bank',
      nodes: { a: node(state) },
      until: 1,
      holds: [
        always('solvent', node, ([{ balance }]) => balance >= 0),
        always('conserved', node, ([{ balance, paid }]) => balance + paid === 0),
      ],
    })
  const overdrawn = createBank({ balance: -1, paid: 1 })
  const record = createFailureRecord(overdrawn, planOf(overdrawn, 1), 'solvent', {
    engine: '0',
    scenario: 'bank',
  })
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-bank-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const replay = saveFailure(folder, record).path
  const clamped = createBank({ balance: 0, paid: 1 })
  expect(() => expect(clamped).toUphold({ replay })).toThrow('conserved')
  expect(clamped).toUphold('solvent', { replay })
  expect(createBank({ balance: 0, paid: 0 })).toUphold({ replay })
})
