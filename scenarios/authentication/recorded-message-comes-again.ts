import { at, crash, ms, replayMessage, scenario, sometimes } from 'lightcone'
import {
  authenticity,
  correspondent,
  honestMessagesGetThrough,
  noReplay,
} from 'lightcone/authentication'

const writer = correspondent({ secrets: ['unknown to mallory'] })

export default scenario({
  title: 'A replayed message is rejected even after its receiver restarts',
  nodes: { alice: writer, bob: writer },
  faults: [
    at(ms(100), crash('bob', { lasts: ms(1) })),
    at(ms(102), replayMessage({ from: 'alice', to: 'bob', back: 2 })),
  ],
  until: ms(200),
  holds: [authenticity, noReplay, honestMessagesGetThrough],
  reaches: [sometimes('a message is refused as replayed')],
})
