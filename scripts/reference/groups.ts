/** The names that cover most uses of the root import path, by subject. */
export const FIRST_NAMES = {
  Nodes: ['defineNode', 'defineProgram', 'cluster', 'Context', 'NodeId'],
  Runs: ['scenario', 'simulate', 'verify'],
  Quantities: ['ms', 'seconds', 'percent', 'uniform'],
  Properties: ['always', 'eventually', 'sometimes', 'each', 'linearizable', 'keyValueModel'],
  Faults: ['chaos', 'crashes', 'partitions', 'at', 'crash', 'partition', 'isolate'],
} as const

/** A page of the root import path's names that serve one task. */
export interface Group {
  readonly page: string
  readonly title: string
  /** The manual's page on the task. */
  readonly manual: string
  /** Prefixes of the declaring files below `src`. The longest match decides a name's group. */
  readonly sources: readonly string[]
}

export const GROUPS: readonly Group[] = [
  {
    page: 'nodes',
    title: 'Define nodes',
    manual: 'modelling',
    sources: ['simulator/node/', 'simulator/storage/records'],
  },
  {
    page: 'scenarios',
    title: 'Declare and run scenarios',
    manual: 'modelling',
    sources: ['simulator/simulation/', 'simulator/kernel/errors'],
  },
  {
    page: 'quantities',
    title: 'Write times, sizes and probabilities',
    manual: 'modelling',
    sources: ['simulator/kernel/', 'simulator/network/latency', 'simulator/node/arrivals'],
  },
  {
    page: 'network',
    title: 'Configure networks and machines',
    manual: 'modelling',
    sources: ['simulator/network/', 'simulator/node/hardware', 'simulator/node/machine'],
  },
  {
    page: 'faults',
    title: 'Inject faults',
    manual: 'faults',
    sources: [
      'simulator/faults/',
      'simulator/network/partition',
      'simulator/simulation/faults/',
      'simulator/storage/disk',
    ],
  },
  {
    page: 'properties',
    title: 'State properties',
    manual: 'properties',
    sources: ['simulator/properties/', 'simulator/simulation/properties/'],
  },
  {
    page: 'histories',
    title: 'Check client histories',
    manual: 'properties',
    sources: [
      'simulator/checkers/',
      'simulator/properties/history/',
      'simulator/properties/jepsen/',
    ],
  },
  {
    page: 'workloads',
    title: 'Generate client workloads',
    manual: 'properties',
    sources: ['protocols/problems/workloads/'],
  },
  {
    page: 'problems',
    title: 'Implement consensus, commit, locks and state machines',
    manual: 'conformance',
    sources: ['protocols/problems/'],
  },
  {
    page: 'scripts',
    title: 'Script a run',
    manual: 'modelling',
    sources: ['simulator/simulation/reactions/'],
  },
  {
    page: 'metrics',
    title: 'Measure',
    manual: 'measuring',
    sources: ['simulator/metrics/', 'simulator/properties/distribution'],
  },
  {
    page: 'debugging',
    title: 'Shrink, explain and export runs',
    manual: 'failures',
    sources: ['search/', 'failures/', 'simulator/trace/'],
  },
  {
    page: 'model-checking',
    title: 'Model-check',
    manual: 'model-checking',
    sources: ['search/verify/', 'simulator/simulation/scenario/verify-bounds'],
  },
]

/** @throws Error if no group lists the file that declares the name. */
export function findGroup(name: string, file: string): Group {
  const matches = GROUPS.flatMap((group) =>
    group.sources
      .filter((source) => file.startsWith(`src/${source}`))
      .map(({ length }) => ({ group, length })),
  )
  const [longest] = matches.sort((a, b) => b.length - a.length)
  if (longest === undefined)
    throw new Error(`'${name}' has no group. Add ${file} to one in scripts/reference/groups.ts.`)
  return longest.group
}
