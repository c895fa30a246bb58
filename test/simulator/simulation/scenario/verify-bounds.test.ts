import { cluster, defineNode, scenario, seconds, UsageError, type VerifyBounds } from 'lightcone'
import { describe, expect, it } from 'vitest'

const node = defineNode<{ value: number }, { type: 'go' }>('node', {
  initial: () => ({ value: 0 }),
})

const bounded = (verify: object) => () =>
  scenario({
    title: 'Two nodes',
    nodes: cluster(2, node()),
    until: seconds(1),
    verify: verify as VerifyBounds<'n1' | 'n2', object>,
  })

describe("a scenario's bounds for verify", () => {
  it.each([
    {},
    { network: 'ordered', crashes: 1, restarts: 0, drops: 2, duplicates: 1, timeouts: 3 },
    { network: 'duplicating', drops: 1, timeouts: { n1: 1 } },
    { mayCrash: ['n1'], symmetry: [['n1', 'n2']], within: () => true, mayEnd: () => true },
    { depth: 10, states: 1_000, memory: 100 },
    { network: 'ordered', synchronous: true },
  ])('may be %j', (verify) => {
    expect(bounded(verify)().verify).toBe(verify)
  })

  it.each([
    [{ crash: 1 }, /Unknown option 'crash' .* Did you mean 'crashes'/],
    [
      { crashes: -1 },
      /verify.crashes of the scenario 'Two nodes' to be a whole number, 0 or more, got -1/,
    ],
    [{ drops: 0.5 }, /drops of .* to be a whole number/],
    [{ network: 'unorderd' }, /network of .* to be one of .* Did you mean 'unordered'/],
    [{ network: 'set', drops: 1 }, /loses nothing; write network: 'duplicating'/],
    [{ network: 'duplicating', duplicates: 1 }, /everything may be delivered again anyway/],
    [{ synchronous: 1 }, /synchronous of .* to be true or false, got 1/],
    [
      { network: 'set', synchronous: true },
      /no timer would fire; write network: 'unordered' or 'ordered'/,
    ],
    [{ within: true }, /within of .* to be a function, got true/],
    [{ mayCrash: ['n3'] }, /mayCrash.* the name of a node \(n1, n2\), got 'n3'/],
    [{ timeouts: { n3: 1 } }, /timeouts.* the name of a node \(n1, n2\), got 'n3'/],
    [{ timeouts: { n1: -1 } }, /timeouts.n1 of .* to be a whole number/],
    [{ timeouts: -1 }, /timeouts of .* to be a whole number/],
    [{ symmetry: [['n1', 'n1']] }, /groups of nodes, each named once/],
  ])('are refused as %j', (verify, message) => {
    expect(bounded(verify)).toThrow(message)
    expect(bounded(verify)).toThrow(UsageError)
  })
})
