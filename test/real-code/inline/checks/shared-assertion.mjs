// Prints how many assertions each of three tests leaves unreached. Needs --expose-gc.

import { AssertionCoverage } from '../../../../src/front-ends/simulated/checks/assertion-coverage.ts'
import { trackOwners } from '../../../../src/real-code/inline/run/ownership.ts'

function body(values) {
  values.forEach((value) => {
    if (value < 0) throw new Error('A value is negative.')
  })
}

for (const values of [[1], [1], []]) {
  const coverage = new AssertionCoverage(body, false)
  trackOwners(() => {
    for (let run = 0; run < 100; run++) body(values)
  })
  coverage.stop()
  console.log(`${coverage.describeUnreached().length} unreached`)
  globalThis.gc()
}
