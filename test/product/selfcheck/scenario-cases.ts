// The family of scenarios: its random cases, and the checks of one case.

import * as fc from 'fast-check'
import { type ProtocolName, protocols } from './generator/protocols.ts'
import { featureNames, features, type Specification } from './generator/specification.ts'
import { type Alarm, type Alarms, catchErrors } from './relations/alarm.ts'
import { checkCampaign, checkFastCheck, checkToUphold, checkTurns } from './relations/campaigns.ts'
import { checkVerify, type SearchName, searches } from './relations/model-checking.ts'
import { checkExplain } from './relations/reports.ts'
import { checkSavedFailure } from './relations/saved-failures.ts'
import { checkSeeds } from './relations/seeds.ts'

export interface ScenarioCase extends Specification {
  readonly search?: SearchName
  readonly stages: readonly StageName[]
}

type StageName =
  'simulate' | 'explain' | 'verify' | 'campaign' | 'turns' | 'toUphold' | 'check' | 'save'

const stages: Record<StageName, (input: ScenarioCase) => Alarms> = {
  simulate: checkSeeds,
  explain: checkExplain,
  verify: (input) => checkVerify(input, input.search ?? 'breadthFirst'),
  *campaign(input) {
    yield* checkCampaign(input, 'bug')
    yield* checkCampaign(input, 'fix')
  },
  turns: checkTurns,
  toUphold: checkToUphold,
  *check(input) {
    yield* checkFastCheck(input, 'bug')
    yield* checkFastCheck(input, 'fix')
  },
  save: checkSavedFailure,
}

export function checkScenario(input: ScenarioCase): Alarm[] {
  return input.stages.flatMap((name) => [...catchErrors(name, stages[name](input))])
}

/** The rare depth gives runs of several hundred events, which shrink in other ways. */
const depths = fc.oneof(
  { withCrossShrink: true },
  { arbitrary: fc.constantFrom(1, 1, 2, 3, 5), weight: 30 },
  { arbitrary: fc.constant(60), weight: 1 },
)

const index = fc.nat(1_000)

const pick = <Item>(items: readonly Item[], position: number) => items[position % items.length]!

export const scenarioCases: fc.Arbitrary<ScenarioCase> = fc
  .record({
    protocol: fc.constantFrom(...(Object.keys(protocols) as ProtocolName[])),
    features: fc.uniqueArray(fc.constantFrom(...featureNames), {
      maxLength: 14,
      size: 'max',
      selector: (name) => features[name].group ?? name,
    }),
    depth: depths,
    revealing: fc.noShrink(index),
    tolerated: fc.option(fc.noShrink(index), { freq: 2 }),
    usesConnections: fc.constantFrom(false, false, false, false, true),
    search: fc.constantFrom(...(Object.keys(searches) as SearchName[])),
    // Each case gets only some stages, so that more combinations of features are tried.
    stages: fc.noShrink(
      fc.constantFrom<StageName[]>(
        ['simulate', 'explain'],
        ['explain', 'campaign'],
        ['verify', 'campaign'],
        ['verify', 'explain'],
        ['turns'],
        ['verify', 'toUphold'],
        ['simulate', 'check'],
        ['save'],
      ),
    ),
  })
  .map(({ revealing, tolerated, ...rest }) => {
    const { revealedBy, tolerates } = protocols[rest.protocol]
    const faults = new Set([pick(revealedBy, revealing)])
    if (tolerated !== null && tolerates.length > 0) faults.add(pick(tolerates, tolerated))
    return { ...rest, faults: [...faults] }
  })
