import {
  crashes,
  ms,
  type Plan,
  type Property,
  partitions,
  percent,
  type Random,
  type Scenario,
  seconds,
  shrink,
  UsageError,
  withParameters,
} from 'lightcone'
import type { ScriptItem } from '../../src/failures/recording/play-session.ts'
import type { PlayableScenario } from '../../src/failures/recording/playable-scenario.ts'
import type { BugFailure } from '../../src/failures/recording/story.ts'
import { runCampaign } from '../../src/search/campaign/campaign.ts'
import { mapValues, sortBy } from '../../src/simulator/data/collections.ts'
import { scriptsByBug } from './special-bugs.ts'

const seedCount = 300
const candidatesMax = 3
const requestsPerClient = 6

/**
 * Returns the smallest failure found for a planted bug. It starts from the bug's script or story,
 * or else from a campaign with faults.
 */
export function findFailure(playable: PlayableScenario, bug: string): BugFailure | undefined {
  const { stories, parameters: defaults } = playable.lecture!
  const parameters = { ...defaults, bug }
  const planted = withParameters(playable.live.scenario, parameters)
  const script =
    scriptsByBug[bug] ??
    stories.find((story) => story.bug === bug)?.steps.flatMap((step) => step.script)
  // Shrinking pins the network, so the result does not depend on what is added here.
  const scenario = script ? planted : addFaultsAndRequests(playable, planted)
  const candidates = script
    ? playScript(playable, { seed: '1', parameters }, script)
    : search(scenario)
  const nodeCount = Object.keys(scenario.nodes).length
  const whole = { ...scenario, holds: scenario.holds.map((each) => requireNodes(each, nodeCount)) }
  const [best] = sortBy(
    // A scenario's own faults keep their times, so that a scripted crash lasts long enough to see.
    candidates.map(({ plan, property }) =>
      shrink(script ? { ...whole, faults: plan.faults } : whole, plan, property, {
        // A visitor plays these runs, and would take every loss for a part of the bug.
        stopSteering: () => true,
      }),
    ),
    ({ after, run }) => after.faults + after.operations + after.pins + run.endedAt / ms(200),
  )
  if (!best) return undefined
  const plan = { ...best.plan, parameters }
  // The page stops at the first violation of any property.
  const session = playable.start({ seed: plan.seed, plan })
  while (session.violations.length === 0 && session.now <= best.run.endedAt) session.step()
  const [violation] = session.violations
  return violation && { property: violation.property, plan: session.getPlan() }
}

function playScript(
  playable: PlayableScenario,
  start: Pick<Plan, 'seed' | 'parameters'>,
  script: readonly ScriptItem[],
): BugFailure[] {
  const network = { latency: ms(10), pins: [] }
  const plan = { ...start, faults: [], conditions: [], operations: {}, network }
  const session = playable.start({ seed: plan.seed, plan })
  session.script = script
  while (session.now < seconds(5) && session.advance(session.now + ms(1)));
  return session.violations
    .slice(0, 1)
    .map(({ property }) => ({ property, plan: session.getPlan() }))
}

/** The clients send the requests that the page has buttons for. */
function addFaultsAndRequests(playable: PlayableScenario, scenario: Scenario): Scenario {
  const { states } = playable.start({ seed: '1' }).run.simulation
  const drawRequests = (node: string, random: Random) =>
    Array.from({ length: requestsPerClient }).flatMap(() => {
      const operations = playable.lecture!.offers!(
        states as never,
        random.int(1, 99),
        [] as never,
      ).flatMap(({ action }) =>
        action.type === 'request' && action.node === node && 'after' in action.operation
          ? [action.operation]
          : [],
      )
      return operations.length > 0
        ? { ...random.pick(operations), after: ms(random.int(0, 100)) }
        : []
    })
  const nodes = mapValues(scenario.nodes, (spec, node) => {
    const operations = (_options: unknown, random: Random) => drawRequests(node, random)
    return spec.definition.client
      ? { ...spec, definition: { ...spec.definition, operations } }
      : spec
  })
  const faults = [
    crashes({ every: ms(250), downFor: [ms(5), ms(300)] }),
    partitions({ every: ms(400), lastFor: [ms(50), ms(600)], shapes: ['halves', 'isolate'] }),
  ]
  const network = { ...scenario.network, loss: percent(5), duplication: percent(5) }
  return { ...scenario, nodes, faults, network, until: seconds(2) }
}

function search(scenario: Scenario): BugFailure[] {
  const { failures } = runCampaign(scenario, {
    seeds: Array.from({ length: seedCount }, (_, index) => index + 1),
    firstGuidedRun: 1,
    failuresMax: candidatesMax,
  })
  return failures.flatMap(({ runs, violation: { property } }) =>
    runs.slice(0, candidatesMax).map(({ plan }) => ({ property, plan })),
  )
}

/** Makes a plan with fewer nodes invalid, so that shrinking leaves the cluster whole. */
function requireNodes(property: Property, count: number): Property {
  return {
    ...property,
    monitor(nodes) {
      if (nodes.length < count) throw new UsageError('Expected all nodes of the cluster.')
      return property.monitor(nodes)
    },
  }
}
