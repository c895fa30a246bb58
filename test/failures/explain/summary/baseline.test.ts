import { at, ms } from 'lightcone'
import { expect, it } from 'vitest'
import { catchFailure, runOnce } from '../../../real-code/inline/run-once.ts'

it.each([
  ['another node', 'monitor', 2, []],
  ['its recipient', 'store', 0, []],
  ['its recipient, amid equal messages', 'store', 0, [60, 160, 260, 360, 460]],
])(
  'a call is compared only without heartbeats at its recipient: %s',
  { tags: 'slow' },
  async (_, peer, hintCount, extraTimes) => {
    const { message } = await catchFailure(
      runOnce(
        async (sim) => {
          sim.node('monitor', (node) => node.onMessage(() => 'ok'))
          sim.node('leader', (node) => {
            const beat = () => node.send(peer, { type: 'beat' })
            setInterval(beat, 50)
            for (const time of extraTimes) setTimeout(beat, time)
          })
          sim.node('store', (node) => {
            let isSet = false
            node.onMessage(({ type }: { type: string }) => (isSet ||= type === 'set'))
          })
          await sim.call('store', { type: 'set' })
          await sim.sleep(ms(400))
          const isSet = await sim.call('store', { type: 'get' })
          if (isSet) await sim.call('store', { type: 'confirm' })
          await sim.sleep(ms(100))
          expect(isSet).toBe(true)
        },
        { faults: [at(ms(300), { type: 'crash', node: 'store', lasts: ms(10) })] },
      ),
    )
    expect(message.match(/without\s+faults/g) ?? []).toHaveLength(hintCount)
  },
)
