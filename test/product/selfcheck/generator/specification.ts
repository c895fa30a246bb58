// A specification names a protocol, its faults and its features, as plain data.

import { ms, type Scenario, scenario, uniform } from 'lightcone'
import { assemble, type Draft, type Feature } from './draft.ts'
import { type FaultName, faults } from './faults.ts'
import { nodeFeatures, serverForms } from './node-features.ts'
import { propertyFeatures } from './property-features.ts'
import { type ProtocolName, protocols } from './protocols.ts'
import { type Job, overrideContext, wrapHandlers } from './role.ts'
import { scenarioFeatures } from './scenario-features.ts'

/** In the order in which they are applied. */
const table = { ...scenarioFeatures, ...propertyFeatures, ...nodeFeatures, ...serverForms }

export type FeatureName = keyof typeof table

export const features: Readonly<Record<FeatureName, Feature>> = table

export const featureNames = Object.keys(features) as FeatureName[]

export interface Specification {
  readonly protocol: ProtocolName
  /** The first operation that can show the bug. */
  readonly depth: number
  readonly faults: readonly FaultName[]
  readonly features: readonly FeatureName[]
  /** Handlers send on connections. That is no feature, because it prevents losses and duplicates. */
  readonly usesConnections?: boolean
}

export type Version = 'bug' | 'fix'

export function filterFeatures(
  specification: Specification,
  keeps: (feature: Feature) => unknown,
): Specification {
  return {
    ...specification,
    features: specification.features.filter((name) => keeps(features[name])),
  }
}

export function createDraft(specification: Specification, version: Version): Draft {
  const { protocol, depth } = specification
  const jobs = Array.from({ length: depth + 2 }, (_, index) => ({
    after: ms(10),
    input: index + 1,
  }))
  const drawsJobs = specification.features.includes('drawnOperations')
  const design = protocols[protocol].create({
    hasBug: version === 'bug',
    depth,
    jobCount: jobs.length,
    listJobs: (ctx) => (drawsJobs ? (ctx.operations as Job[]) : jobs),
  })
  const healAt = ms(300 + 30 * depth)
  // A segment that a degradation has slowed still blocks its connection after `healAt`.
  const recoveryMs = 400 + 40 * depth + (specification.usesConnections ? 625 : 0)
  const until = healAt + ms(design.requirement.type === 'goal' ? recoveryMs : 100)
  const chosen = specification.faults.map((name) => faults[name])
  const draft: Draft = {
    ...design,
    jobs,
    recoveryMs,
    faults: chosen.flatMap(({ sources = [] }) => sources),
    network: Object.assign({}, ...chosen.map(({ network }) => network)),
    options: [() => ({ title: protocol, healAt, until, verify: {} })],
    createNode: {},
  }
  if (specification.usesConnections) sendOnConnections(draft)
  for (const name of featureNames)
    if (specification.features.includes(name)) features[name].apply(draft)
  return draft
}

function sendOnConnections({ roles }: Draft): void {
  for (const role of Object.values(roles).filter(({ on }) => on)) {
    role.on!.disconnected = () => {}
    wrapHandlers(role, (state, ctx, next) =>
      next(
        state,
        overrideContext(ctx, { send: (to, message) => ctx.send(ctx.connect(to), message) }),
      ),
    )
  }
}

/** @param onViolation Called whenever the predicate of an invariant finds it violated. */
export function buildScenario(
  specification: Specification,
  version: Version,
  onViolation?: () => void,
): Scenario {
  const draft = createDraft(specification, version)
  const options = assemble(draft, onViolation)
  const defaults = { latencyMax: 4 }
  const build = ({ latencyMax }: typeof defaults) => ({
    ...options,
    network: { latency: uniform(ms(1), ms(latencyMax)), ...options.network },
  })
  return draft.hasParameters ? scenario(defaults, build) : scenario(build(defaults))
}
