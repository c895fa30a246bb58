// Relations 1 and 2 for every pair of a fault and a feature.

import { simulate } from 'lightcone'
import { expect, test } from 'vitest'
import { faultNames } from './generator/faults.ts'
import { type ProtocolName, protocols } from './generator/protocols.ts'
import { buildScenario, featureNames, type Specification } from './generator/specification.ts'
import { findFailingRun, getPropertyName } from './relations/seeds.ts'

const protocolNames = Object.keys(protocols) as ProtocolName[]

test.each(faultNames)(
  'with every feature, the fault %s fails a bug and passes its fix',
  (fault) => {
    const protocol = protocolNames.find((name) => protocols[name].revealedBy.includes(fault))!
    const wrong = featureNames.flatMap((feature) => {
      const specification: Specification = {
        protocol,
        depth: 1,
        faults: [fault],
        features: [feature],
      }
      const run = findFailingRun(buildScenario(specification, 'bug'))
      if (run === undefined) return `${feature} hides the bug`
      const fix = buildScenario(specification, 'fix')
      const { violations } = simulate(fix, { plan: run.plan })
      const expected = fix.violates.map(({ name }) => name)
      if (run.violations[0]!.property !== getPropertyName(fix))
        return `${feature} causes another failure`
      return violations.every(({ property }) => expected.includes(property))
        ? []
        : `${feature} fails the fix`
    })
    expect(wrong).toEqual([])
  },
)
