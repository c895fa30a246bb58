// Other ways to state a protocol's requirement, and further properties beside it.

import {
  always,
  alwaysStep,
  alwaysWithMemory,
  each,
  eventually,
  eventuallyAlways,
  mean,
  messageLimit,
  ms,
  noCrash,
  type Property,
  sometimes,
  traceProperty,
} from 'lightcone'
import { type Check, type Draft, type Feature, type Kinds, propertyName } from './draft.ts'
import type { Requirement } from './protocols.ts'
import { createRole, type Fields, mapValues, wrapHandlers } from './role.ts'
import { readFields } from './state-layouts.ts'

const withForm = (
  type: Requirement['type'],
  create: (kinds: Kinds, check: Check) => Property,
): Feature => ({
  group: type,
  apply(draft) {
    if (draft.requirement.type === type) draft.createProperty = create
  },
})

const withProperty = (create: (kinds: Kinds) => Property): Feature => ({
  apply: ({ options }) => options.push((kinds) => ({ holds: [create(kinds)] })),
})

/** Adds a node that violates a property of its own, as the scenario expects. */
const withKnownBug = (delay: number): Feature => ({
  group: 'violates',
  changesRuns: true,
  apply({ roles, options }) {
    roles.broken = createRole({
      ids: ['broken'],
      state: { hasFailed: false },
      boot: (_state, ctx) => ctx.after(delay, 'fail'),
      timeout: {
        fail(state) {
          state.hasFailed = true
        },
      },
    })
    options.push(({ broken }) => ({
      violates: [
        always('a known bug', broken!, (all) => all.every((state) => !readFields(state).hasFailed)),
      ],
    }))
  },
})

function findServerInvariant({ requirement }: Draft): Requirement | undefined {
  return requirement.type === 'invariant' && requirement.roles.join() === 'server'
    ? requirement
    : undefined
}

/** The nodes output their states, and a property of the trace checks the latest of each. */
function checkOutputs(draft: Draft): void {
  const { requirement, roles } = draft
  if (requirement.type !== 'invariant' || roles.client.run) return
  for (const name of requirement.roles) {
    const role = roles[name]!
    wrapHandlers(role, (state, ctx, next) => {
      next(state, ctx)
      ctx.output({ type: 'state', fields: mapValues(role.state, (_value, key) => state[key]) })
    })
  }
  draft.createProperty = (_kinds, check) =>
    traceProperty(propertyName, {
      memory: (): Record<string, Fields> => ({}),
      onOutput(latest, { node, value }) {
        if (value.type !== 'state') return null
        latest[node] = value.fields as Fields
        return check(mapValues(roles, ({ ids, state }) => ids.map((id) => latest[id] ?? state)))
      },
    })
}

export const propertyFeatures = {
  alwaysStep: withForm('invariant', (kinds, check) =>
    alwaysStep(propertyName, kinds, check, (_before, after) => after),
  ),
  alwaysWithMemory: withForm('invariant', (kinds, check) =>
    alwaysWithMemory(
      propertyName,
      kinds,
      () => ({}),
      (_memory, states) => check(states),
    ),
  ),
  readsClocks: {
    ...withForm('invariant', (kinds, check) =>
      always(
        propertyName,
        kinds,
        (states, nodes) =>
          Object.values(nodes)
            .flat()
            .every(({ steadyNow }) => steadyNow >= 0) && check(states),
      ),
    ),
    isUnverifiable: true,
  },
  stepOfOneNode: {
    group: 'invariant',
    apply(draft) {
      if (!findServerInvariant(draft)) return
      draft.createProperty = ({ server }, check) =>
        alwaysStep(
          propertyName,
          server!,
          (state) => check({ server: [state] }),
          (_before, after) => after,
        )
    },
  },
  each: {
    group: 'invariant',
    apply(draft) {
      if (!findServerInvariant(draft)) return
      draft.createProperty = ({ server }, check) =>
        always(
          propertyName,
          server!,
          each((state) => check({ server: [state] })),
        )
    },
  },
  // A property sees a state only once it is durable, whereas a handler throws at once.
  thrownError: {
    group: 'invariant',
    changesRuns: true,
    apply(draft) {
      const invariant = findServerInvariant(draft)
      if (!invariant) return
      wrapHandlers(draft.roles.server, (state, ctx, next) => {
        next(state, ctx)
        if (!invariant.isMet({ server: [state] })) throw new Error('The invariant is violated.')
      })
      draft.createProperty = () => noCrash
    },
  },
  traceProperty: { group: 'invariant', apply: checkOutputs },
  eventuallyAlways: withForm('goal', (kinds, check) =>
    eventuallyAlways(propertyName, kinds, check),
  ),
  deadline: {
    group: 'goal',
    apply(draft) {
      if (draft.requirement.type !== 'goal') return
      const marginMs = 20
      const within = ms(draft.recoveryMs - marginMs)
      draft.createProperty = (kinds, check) => eventually(propertyName, kinds, check, { within })
    },
  },
  violationMessage: {
    apply(draft) {
      draft.violationMessage = 'the requirement is not met'
    },
  },
  unguardedPredicate: {
    apply(draft) {
      draft.assumesAllNodes = true
    },
  },
  otherInvariant: withProperty(({ client }) =>
    always('few clients', client!, (all) => all.length < 9),
  ),
  otherGoal: withProperty(({ client }) =>
    eventuallyAlways('the clients are up', client!, (_states, nodes) =>
      nodes.every(({ up }) => up),
    ),
  ),
  messageLimit: {
    ...withProperty(() => messageLimit('few messages', { count: 1_000_000 })),
    isUnverifiable: true,
  },
  distribution: {
    isUnverifiable: true,
    apply({ roles, options }) {
      wrapHandlers(roles.server, (state, ctx, next) => {
        next(state, ctx)
        ctx.measure('cost', 1)
      })
      options.push(() => ({ holds: [mean('the cost is low', 'cost', { below: 2 })] }))
    },
  },
  reachedState: {
    apply: ({ options }) =>
      options.push(({ client }) => ({
        reaches: [sometimes('a client exists', client!, (all) => all.length > 0)],
      })),
  },
  earlyKnownBug: withKnownBug(ms(3)),
  lateKnownBug: withKnownBug(ms(400)),
} satisfies Record<string, Feature>
