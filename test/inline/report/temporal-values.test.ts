import { ms } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'

const start = Temporal.Instant.from('2030-05-06T07:08:09Z')

describe('a report prints a Temporal value', { tags: 'slow' }, () => {
  it('in the state of a node, and in the problem of an invariant', async () => {
    const { message } = await catchFailure(
      runOnce(async (sim) => {
        const node = sim.node('a', () => {
          const lease = { until: start }
          setTimeout(() => (lease.until = start.add({ hours: 1 })), 5)
          return lease
        })
        sim.always(() => (node.value?.until.equals(start) === false ? [node.value] : true))
        await sim.sleep(ms(20))
      }),
    )
    expect(message).toContain('problem { until: Instant("2030-05-06T08:08:09Z") }')
    expect(message).toContain('until: "2030-05-06T07:08:09Z" → "2030-05-06T08:08:09Z"')
  })
})
