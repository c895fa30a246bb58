import { seconds } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { restartOnDiscovery } from '../../src/inline/fakes/fake-discoveries.ts'
import { type InlineParts, InlineScenario } from '../../src/inline/inline-scenario.ts'
import { runInSlices } from '../../src/inline/scheduling/time-slices.ts'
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
