import {
  always,
  alwaysStep,
  defineNode,
  explain,
  ms,
  planOf,
  rewind,
  scenario,
  simulate,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { Rewinder } from '../../../src/failures/recording/rewinder.ts'
import { equal } from '../../../src/simulator/data/equal.ts'
import { snapshot } from '../../../src/simulator/data/snapshot.ts'

class Public {
  count = 0
  add() {
    this.count++
  }
  read() {
    return this.count
  }
}

class Private {
  #count = 0
  add() {
    this.#count++
  }
  read() {
    return this.#count
  }
}

class Serializable extends Private {
  toJSON() {
    return { count: this.read() }
  }
}

class Named extends Private {
  toJSON() {
    return { id: 'core' }
  }
}

class Entries extends Map {
  #key = 'count'
  add() {
    this.set(this.#key, this.read() + 1)
  }
  read() {
    return this.get(this.#key) ?? 0
  }
}

class Arrows {
  count = 0
  add = () => this.count++
  read = () => this.count
}

const counts = new WeakMap()
class Keyed {
  name = 'keyed'
  add() {
    counts.set(this, this.read() + 1)
  }
  read() {
    return counts.get(this) ?? 0
  }
}

const createFields = (owner) => counts.set(owner, { count: 0 })
const getFields = (owner) => counts.get(owner)
class Compiled {
  name = 'compiled'
  constructor() {
    createFields(this)
  }
  add() {
    getFields(this).count++
  }
  read() {
    return getFields(this).count
  }
}

const key = Symbol('count')
class Symbolic {
  name = 'symbolic'
  constructor() {
    this[key] = 0
  }
  add() {
    this[key]++
  }
  read() {
    return this[key]
  }
}

function createClosure() {
  let count = 0
  return { add: () => count++, read: () => count }
}

const hiddenCores = {
  'private fields': () => new Private(),
  'private fields and toJSON': () => new Serializable(),
  'a toJSON that omits a field': () => new Named(),
  'a Map as its base class': () => new Entries(),
  'arrow functions': () => new Arrows(),
  'a WeakMap': () => new Keyed(),
  'compiled private fields': () => new Compiled(),
  'a symbol key': () => new Symbolic(),
  closures: createClosure,
  'inherited closures': () => Object.create(createClosure()),
}

const counter = { kind: 'counter' }
function createScenario(createCore, holds = [], until = ms(5)) {
  const node = defineNode('counter', {
    initial: () => ({ core: createCore(), label: 'same' }),
    boot: (_state, ctx) => ctx.after(ms(1), 'add'),
    timeout: {
      add({ core }, ctx) {
        core.add()
        ctx.after(ms(1), 'add')
      },
    },
  })
  return scenario({ title: 'A counter', nodes: { n1: node() }, until, holds })
}

const checkSteps = (createCore, view, predicate, kinds = counter) =>
  simulate(createScenario(createCore, [alwaysStep('constant', kinds, view, predicate)]), {
    seed: 1,
  }).verdict

/** Returns the verdict with the codes of its diagnostics. */
function getOutcome(createCore, view, predicate, kinds = counter) {
  const world = createScenario(createCore, [alwaysStep('constant', kinds, view, predicate)])
  try {
    const { verdict, diagnostics = [] } = simulate(world, { seed: 1 })
    return [verdict, ...diagnostics.map(({ code }) => code)].join(' ')
  } catch (error) {
    expect(error.message).toContain('docs/cores.md')
    return 'refused'
  }
}

const isConstant = (before, after) => before.read() === after.read()

function listSteps(createCore) {
  const world = createScenario(createCore, [
    always('small', counter, ([{ core }]) => core.read() < 2),
  ])
  return explain(world, planOf(world, 1), 'small')
    .overview.steps.map(({ text }) => text)
    .join('\n')
}

describe.each(Object.entries(hiddenCores))('a core with %s', (shape, createCore) => {
  it('never passes silently in an alwaysStep that reads it', () => {
    // Nothing shows that this class has hidden state, so its calls are not compared.
    const outcome = shape === 'compiled private fields' ? 'passed hidden-state' : 'refused'
    expect(getOutcome(createCore, ({ core }) => core, isConstant)).toBe(outcome)
  })

  it('is refused inside collections, and in a view of several kinds', () => {
    const view = ({ counter: [{ core }] }) => new Map([['all', new Set([core])]])
    const predicate = (before, after) => isConstant(...before.get('all'), ...after.get('all'))
    expect(() => checkSteps(createCore, view, predicate, { counter })).toThrow("'constant'")
  })

  it('is checked by an alwaysStep whose view reads it', () => {
    expect(checkSteps(createCore, ({ core }) => core.read(), Object.is)).toBe('violated')
  })

  it('may be in a view whose predicate leaves it alone', () => {
    const predicate = (before, after) => before.core !== null && before.label === after.label
    expect(checkSteps(createCore, (state) => state, predicate)).toBe('passed')
  })

  it('is rewound to the same state each time', () => {
    const { trace } = simulate(createScenario(createCore, [], ms(2_000)), { seed: 1, record: true })
    const read = () => rewind(trace, ms(1_800)).n1.core.read()
    expect([read(), read()]).toEqual([1_800, 1_800])
  })

  it('is never said to change nothing', () => {
    const text = listSteps(createCore)
    expect(text).not.toContain('changes nothing')
    expect(text).toMatch(/no visible field|core\.count/)
  })

  it('is refused by verify, which names the guide', () => {
    expect(() => verify(createScenario(createCore))).toThrow('docs/cores.md')
  })
})

it('alwaysStep checks a class with public fields', () => {
  expect(
    checkSteps(
      () => new Public(),
      ({ core }) => core,
      isConstant,
    ),
  ).toBe('violated')
})

it('alwaysStep accepts a built-in object whose toJSON never changes', () => {
  const view = ({ core }) => new URL(`http://n${core.read()}`)
  expect(checkSteps(createClosure, view, (before, after) => before.host <= after.host)).toBe(
    'passed',
  )
})

it('reports and the viewer show what toJSON returned at each step', () => {
  const createCore = () => new Serializable()
  expect(listSteps(createCore)).toContain('core.count')
  const world = createScenario(createCore)
  const rewinder = new Rewinder(world, planOf(world, 1))
  const [earlier, later] = [2, 4].map((steps) => rewinder.getSnapshots(steps)[0].state.core)
  expect(later.count - earlier.count).toBe(2)
})

it('a snapshot does not freeze the hidden state that it shares', () => {
  const core = new Entries()
  expect(Object.isFrozen(snapshot({ core }, snapshot({ core: null })))).toBe(true)
  core.add()
  expect(core.read()).toBe(1)
})

it('rewind keeps the accessors of a record', () => {
  const node = defineNode('counter', {
    initial: () => ({
      count: 0,
      get double() {
        return 2 * this.count
      },
    }),
    boot: (_state, ctx) => ctx.after(1, 'add'),
    timeout: {
      add(state, ctx) {
        state.count++
        ctx.after(1, 'add')
      },
    },
  })
  const world = scenario({ title: 'A counter', nodes: { n1: node() }, until: ms(2) })
  expect(rewind(simulate(world, { seed: 1, record: true }).trace, 1_800).n1.double).toBe(3_600)
})

it('a change of an instance that refers to itself is listed once', () => {
  const text = listSteps(() => {
    const core = new Public()
    return Object.assign(core, { owner: core })
  })
  expect(text).toContain('core.count')
  expect(text).not.toContain('core.owner')
})

it('alwaysStep compares instances without state', () => {
  class Follower {}
  class Leader {}
  const view = ({ core }) => (core.read() < 2 ? new Follower() : new Leader())
  expect(checkSteps(createClosure, () => new Follower(), equal)).toBe('passed')
  expect(checkSteps(createClosure, view, equal)).toBe('violated')
})

it('alwaysStep may read the class of an object with hidden state', () => {
  const isSameClass = (before, after) => before.constructor === after.constructor
  expect(checkSteps(createClosure, () => new Private(), isSameClass)).toBe('passed')
})

it('alwaysStep refuses a frozen core, whose private fields still change', () => {
  const createCore = () => Object.freeze(new Private())
  expect(checkSteps(createCore, ({ core }) => core.read(), Object.is)).toBe('violated')
  expect(() => checkSteps(createCore, ({ core }) => core, isConstant)).toThrow('docs/cores.md')
})

it('alwaysStep only warns of a lookup by identity', () => {
  const role = new Public()
  const rules = new Map([[role, { isAllowed: true }]])
  const predicate = (before) => rules.get(before).isAllowed
  expect(getOutcome(createClosure, () => role, predicate)).toBe('passed hidden-state')
})

class Money {
  #cents
  constructor(cents) {
    this.#cents = cents
    Object.freeze(this)
  }
  get cents() {
    return this.#cents
  }
  get currency() {
    return 'EUR'
  }
  get doubled() {
    return new Money(2 * this.#cents)
  }
  get broken() {
    throw new Error('never read')
  }
  valueOf() {
    return this.#cents
  }
  read() {
    return this.#cents
  }
  isAtLeast(other) {
    return this.#cents >= other.#cents
  }
  add(cents = 1) {
    this.#cents += cents
  }
}

/** Like the classes of Temporal. */
class Instant extends Money {
  get [Symbol.toStringTag]() {
    return 'Temporal.Instant'
  }
  toJSON() {
    return `${this.cents}`
  }
}

describe.each([
  ['one kind', counter, ({ core }) => core.value],
  ['several kinds', { counter }, ({ counter: [{ core }] }) => core.value],
])('alwaysStep over %s', (_, kinds, view) => {
  describe.each([
    ['a getter', Money, (before, after) => after.cents >= before.cents, ''],
    ['valueOf', Money, (before, after) => after >= before, ''],
    ['Temporal', Instant, (before, after) => after.isAtLeast(before), ''],
    ['a method', Money, (before, after) => after.read() >= before.read(), ' hidden-state'],
    ['an argument', Money, (before, after) => after.isAtLeast(before), ' hidden-state'],
    ['a new object', Money, (before, after) => after.doubled >= before.doubled, ' hidden-state'],
  ])('that reads private fields through %s', (_way, Value, predicate, warning) => {
    const check = (change) => {
      const createCore = () => ({
        value: new Value(0),
        add() {
          change(this)
        },
      })
      return getOutcome(createCore, view, predicate, kinds)
    }
    const replace = (step) => (core) => {
      core.value = new Value(core.value.cents + step)
    }

    it('checks a value that is replaced', () => {
      expect([check(replace(1)), check(replace(-1))]).toEqual([
        `passed${warning}`,
        `violated${warning}`,
      ])
    })

    it('refuses a value that changes in place, even if it is then replaced', () => {
      expect(check(({ value }) => value.add(-1))).toBe('refused')
      expect(check((core) => [core.value.add(-1), replace(0)(core)])).toBe('refused')
    })
  })
})

it.each([
  ['accepts an unchanged getter', (before, after) => before.currency === after.currency, 'passed'],
  ['refuses equal()', equal, 'refused'],
  ['refuses a spread', (before, after) => equal({ ...before }, { ...after }), 'refused'],
])('of an object that changes in place, alwaysStep %s', (_, predicate, outcome) => {
  expect(
    getOutcome(
      () => new Money(0),
      ({ core }) => core,
      predicate,
    ),
  ).toBe(outcome)
})

it('alwaysStep refuses a change that a later step undoes', () => {
  const createCore = () => ({
    value: new Money(0),
    add() {
      this.value.add(this.value.cents ? -1 : 1)
    },
  })
  const predicate = (before, after) => after.cents > 0 || after.cents >= before.cents
  expect(getOutcome(createCore, ({ core }) => core.value, predicate)).toBe('refused')
})

it("alwaysStep checks a record's method that reads its fields", () => {
  const createCore = () => ({ count: 0, add: Public.prototype.add, read: Public.prototype.read })
  const grows = (before, after) => after.read() >= before.read()
  expect(getOutcome(createCore, ({ core }) => core, grows)).toBe('passed hidden-state')
})
