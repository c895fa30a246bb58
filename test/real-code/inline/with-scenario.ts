import { seconds } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import {
  type InlineParts,
  InlineScenario,
} from '../../../src/front-ends/simulated/inline-scenario.ts'
import { runInSlices } from '../../../src/front-ends/simulated/scheduling/time-slices.ts'
import { restartOnDiscovery } from '../../../src/real-code/inline/fakes/fake-discoveries.ts'
import 'lightcone/inline'

/** Calls `use` with the scenario of an inline test, at a time when it can be run. */
export function withScenario<Result>(
  parts: Partial<InlineParts>,
  body: (sim: Sim) => unknown,
  use: (inline: InlineScenario) => Result,
): Promise<Result> {
  const getParts = () => ({ title: 'An inline test', until: seconds(60), faults: [], ...parts })
  const sequence = restartOnDiscovery(function* (discoveries) {
    yield
    return use(new InlineScenario({ body, getParts, discoveries }))
  })
  return runInSlices(sequence, [])
}
