import type { Protocol } from './protocol.ts'

const idle = { boot: [], a: [], b: [], timer: [] }

const plain = {
  nodes: 2,
  fuel: 2,
  persistent: [],
  faults: [],
  heals: false,
  network: 'unordered',
  bounds: { crashes: 0, drops: 0, duplicates: 0 },
  reductions: { symmetry: true, unheard: false, idle: false, sleep: false },
  seed: 0,
} as const

/** Shrunk protocols on which modes once disagreed, and which few random ones resemble. */
export const regressions: Protocol[] = [
  // An invariant is violated after the first node has booted and before the second has.
  {
    ...plain,
    fuel: 1,
    goal: { type: 'always', reads: 'seen', isAsymmetric: true, forbids: 1 },
    programs: [{ ...idle, boot: [{ op: 'look', at: 'record' }] }],
  },
  // A goal holds in the initial state, and never after the first delivery.
  {
    ...plain,
    heals: true,
    goal: { type: 'eventually', reads: 'seen', isAsymmetric: false, forbids: 'the end of the run' },
    programs: [
      { ...idle, a: [{ op: 'look', at: 'record' }] },
      { ...idle, boot: [{ op: 'send', to: 'peers', type: 'a', value: 'zero' }] },
    ],
  },
  // The third message changes nothing if it arrives early, and the execution ends without it.
  {
    ...plain,
    fuel: 3,
    seed: 1,
    goal: { type: 'always', reads: 'contents', isAsymmetric: true, forbids: 0 },
    conditions: { deadlocks: 'the end of the run', excluded: null, target: 0 },
    programs: [
      {
        ...idle,
        boot: [{ op: 'setTimer' }],
        a: [{ op: 'remove', from: 'record', key: 'x' }],
        timer: [{ op: 'put', into: 'record', key: 'x', value: 'zero' }],
      },
      { ...idle, boot: Array(3).fill({ op: 'send', to: 'peers', type: 'a', value: 'zero' }) },
    ],
  },
  // JSON distinguishes some equal values, and conflates some different ones.
  ...(
    [
      ['xy', 'yx'],
      ['infinity', 'minusInfinity'],
    ] as const
  ).map((decisions) => ({
    ...plain,
    goal: { type: 'always', reads: 'seen', isAsymmetric: false, forbids: 0 },
    programs: decisions.map((value) => ({
      ...idle,
      boot: [{ op: 'put', into: 'value', key: 'x', value }],
    })),
  })),
  // A node ignores a message, which a property with a memory must not see as a step.
  {
    ...plain,
    nodes: 3,
    fuel: 1,
    network: 'ordered',
    faults: [{ type: 'crash', node: 0, at: 1, lasts: 1 }],
    bounds: { crashes: 0, drops: 1, duplicates: 1 },
    goal: {
      type: 'alwaysWithMemory',
      reads: 'seen',
      isAsymmetric: false,
      forbids: 'the end of the run',
    },
    programs: [
      { ...idle, boot: [{ op: 'setTimer' }], b: [{ op: 'look', at: 'record' }] },
      { ...idle, boot: [{ op: 'send', to: 'peers', type: 'b', value: 'zero' }] },
    ],
  },
  // Two equal states with different orders of keys boot differently under a symmetry.
  {
    ...plain,
    nodes: 3,
    fuel: 1,
    persistent: ['record'],
    faults: [{ type: 'crash', node: 0, at: 1, lasts: 1 }],
    goal: { type: 'always', reads: 'contents', isAsymmetric: false, forbids: 'the end of the run' },
    programs: [
      {
        ...idle,
        boot: [
          { op: 'look', at: 'record' },
          { op: 'send', to: 'peers', type: 'b', value: 'zero' },
          { op: 'send', to: 'self', type: 'a', value: 'zero' },
        ],
        b: [{ op: 'put', into: 'record', key: 'sender', value: 'zero' }],
      },
    ],
  },
]
