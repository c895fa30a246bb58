import * as fc from 'fast-check'
import {
  always,
  alwaysStep,
  alwaysWithMemory,
  at,
  cluster,
  defineNode,
  each,
  eventually,
  eventuallyAlways,
  later,
  ms,
  parts,
  scenario,
  seconds,
  simulate,
  sometimes,
  summed,
  verify,
} from 'lightcone'
import { expect, it } from 'vitest'
import { cases } from '../../../cases.ts'

const shard = defineNode('shard', {
  initial: () => ({ serves: false, epoch: 5 }),
  on: {
    serve: (state) => (state.serves = true),
    rest: (state) => (state.serves = false),
    advance: (state) => state.epoch++,
    regress: (state) => state.epoch--,
  },
})
const shards = parts('shards', shard)

/** Performs steps such as `n1 add x, serve x` one after another, so there is only one execution. */
const host = defineNode('host', {
  initial: () => ({}),
  parts: [shards],
  boot: (_state, ctx) => ctx.self === 'n1' && passOn(ctx, 0),
  on: {
    perform(state, { index }, ctx) {
      for (const command of ctx.options.steps[index].slice(3).split(', ')) {
        const [type, id] = command.split(' ')
        if (type === 'remove') shards.remove(state, ctx, id)
        else if (type !== 'add') shards.ask(state, ctx, id, { type })
        else if (shards.at(state, id) === undefined) shards.add(state, ctx, id)
      }
      passOn(ctx, index + 1)
    },
  },
})

function passOn(ctx, index) {
  const step = ctx.options.steps[index]
  if (step !== undefined) ctx.send(step.slice(0, 2), { type: 'perform', index })
}

const isServed = (all) => all.some(({ serves }) => serves)
const countOwners = (check) =>
  summed(
    ({ serves }) => ({ owners: Number(serves) }),
    ({ owners }) => check(owners),
  )
const properties = {
  'at most one owner': always(
    'p',
    shard,
    countOwners((owners) => owners <= 1),
  ),
  'always served': always(
    'p',
    shard,
    countOwners((owners) => owners >= 1),
  ),
  'served once': eventually('p', shard, isServed),
  'served at the end': eventuallyAlways('p', shard, isServed),
  'served in time': eventuallyAlways(
    'p',
    shard,
    countOwners((owners) => owners === 1),
    { within: ms(500) },
  ),
  'all at rest': eventuallyAlways(
    'p',
    shard,
    each(({ serves }) => !serves),
  ),
  'epochs grow': alwaysStep(
    'p',
    shard,
    ({ epoch }) => epoch,
    (before, after) => after >= before,
  ),
  'epochs are remembered': alwaysWithMemory(
    'p',
    shard,
    () => ({}),
    (seen, { epoch }, { id }) => {
      seen[id] = Math.max(seen[id] ?? 0, epoch)
      return seen[id] === epoch
    },
  ),
}

const createScenario = (steps, fields) =>
  scenario({
    title: 'Shards',
    nodes: cluster(2, host({ steps })),
    until: seconds(1),
    verify: {},
    ...fields,
  })

/** Whether a run and a search violate the property. */
function findViolations(name, steps) {
  const subject = createScenario(steps, {
    holds: [properties[name]],
    // Random steps may never add a shard.
    diagnostics: { 'not-exercised': 'warn' },
  })
  const { verdict, violations } = verify(subject)
  expect(verdict).not.toBe('undecided')
  for (const { replays } of violations) expect(replays).toBe(true)
  return [simulate(subject, { seed: 1 }).verdict === 'violated', verdict === 'violated']
}

const create = 'n1 add x, serve x'

it.each([
  ['at most one owner', false, [create, 'n1 remove x', 'n2 add x, serve x']],
  ['at most one owner', true, [create, 'n2 add x, serve x']],
  ['always served', true, [create, 'n2 add x', 'n1 remove x']],
  ['served at the end', true, [create, 'n1 remove x']],
  ['served at the end', true, [create, 'n1 add y, serve y', 'n1 remove x']],
  ['served at the end', false, [create, 'n1 remove x', 'n2 add x, serve x']],
  ['served in time', true, [create, 'n1 remove x']],
  ['served once', true, []],
  ['served once', true, ['n1 add x', 'n1 serve x', 'n1 add y']],
  ['served once', false, ['n1 add x, add y', 'n1 serve x', 'n1 rest x', 'n1 serve y']],
  ['all at rest', false, []],
  ['epochs grow', true, ['n1 add x, regress x']],
  ['epochs grow', false, ['n1 add x, advance x', 'n1 remove x', 'n1 add x']],
])("'%s' is violated (%s) in both run and verify by %j", (name, isViolated, steps) => {
  expect(findViolations(name, steps)).toEqual([isViolated, isViolated])
})

it.each([
  ['violated', []],
  ['verified', ['n1 add y', create]],
])('a target in reaches is %s by verify after %j', (verdict, steps) => {
  const reaches = [sometimes('p', shard, isServed)]
  expect(verify(createScenario(steps, { reaches })).verdict).toBe(verdict)
})

it('a node that joins without a part changes the group of that part', () => {
  const steps = [create]
  const allServe = each(({ serves }) => serves)
  const subject = createScenario(steps, {
    nodes: { n1: host({ steps }), n2: later(host({ steps })) },
    faults: [at(ms(600), { type: 'add', node: 'n2' })],
    holds: [eventuallyAlways('p', shard, allServe, { within: ms(500) })],
    verify: undefined,
  })
  expect(simulate(subject, { seed: 1 }).violations).toMatchObject([{ at: ms(600) }])
})

it.each([
  ['passed', [create, 'n1 remove x']],
  ['violated', [create]],
])('a run in which the host leaves has %s after %j', (verdict, steps) => {
  const subject = createScenario(steps, {
    faults: [at(ms(600), { type: 'remove', node: 'n1' })],
    holds: [properties['always served']],
  })
  expect(simulate(subject, { seed: 1 }).verdict).toBe(verdict)
})

const command = fc
  .tuple(
    fc.constantFrom('add', 'add', 'remove', 'serve', 'rest', 'advance', 'regress'),
    fc.constantFrom('x', 'y'),
  )
  .map((words) => words.join(' '))
const step = fc
  .tuple(fc.constantFrom('n1', 'n2'), fc.array(command, { minLength: 1, maxLength: 3 }))
  .map(([node, commands]) => `${node} ${commands.join(', ')}`)

it('run and verify agree on random sequences of steps', { tags: 'slow' }, async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...Object.keys(properties)), fc.array(step), (name, steps) => {
      const [inRun, inSearch] = findViolations(name, steps)
      expect(inSearch).toBe(inRun)
    }),
    { numRuns: cases(3000, 150) },
  )
})

/** Counts its calls in `calls`. */
const detectChanges = (calls) => () => {
  let previous = ''
  return {
    of({ serves, epoch }) {
      calls.count++
      const current = `${serves} ${epoch}`
      const isDirty = current !== previous
      previous = current
      return Number(isDirty)
    },
  }
}

it('a change detector changes no violation, also if a host rejoins with an equal state', async () => {
  const changes = fc.subarray([
    at(ms(2), { type: 'remove', node: 'n2' }),
    at(ms(2), { type: 'crash', node: 'n1', lasts: ms(1) }),
  ])
  const names = fc.constantFrom(...Object.keys(properties))
  await fc.assert(
    fc.property(names, fc.array(step), changes, (name, steps, faults) => {
      const rejoins = faults.some(({ fault }) => fault.type === 'remove')
      const run = (property) =>
        simulate(
          createScenario(steps, {
            faults: rejoins ? [...faults, at(ms(4), { type: 'add', node: 'n2' })] : faults,
            holds: [property],
            verify: undefined,
          }),
          { seed: 1 },
        ).violations.map(({ at, message }) => ({ at, message }))
      const plain = properties[name]
      expect(run({ ...plain, news: detectChanges({ count: 0 }) })).toEqual(run(plain))
    }),
    { numRuns: cases(3000, 150) },
  )
})

it('the properties of a part share a change detector for the steps that change nothing', () => {
  const countCalls = (propertyCount, idleSteps) => {
    const calls = { count: 0 }
    const news = detectChanges(calls)
    const holds = Array.from({ length: propertyCount }, (_, index) => ({
      ...always(`p${index}`, shard, () => true),
      news,
    }))
    const steps = ['n1 add x', ...Array(idleSteps).fill('n1 rest x')]
    simulate(createScenario(steps, { holds }), { seed: 1 })
    return calls.count
  }
  expect(countCalls(5, 30) - countCalls(5, 10)).toBe(20)
})
