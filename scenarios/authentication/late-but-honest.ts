import { ms, scenario, sometimes, uniform } from 'lightcone'
import {
  authenticity,
  correspondent,
  honestMessagesGetThrough,
  noReplay,
} from 'lightcone/authentication'

const writer = correspondent({
  secrets: ['the old one', 'the new one'],
  changeKeyAfter: 8,
  windowSize: 4,
})

export default scenario({
  title:
    'A reordered message is accepted within the replay window, even across a key change, and rejected beyond it',
  nodes: { alice: writer, bob: writer },
  network: { latency: uniform(ms(1), ms(200)) },
  until: ms(500),
  holds: [authenticity, noReplay, honestMessagesGetThrough],
  reaches: [
    sometimes('a late message is accepted'),
    sometimes('a message is refused as too old'),
    sometimes('a key is changed'),
  ],
})
