import { chaos, intrusions, ms, scenario, sometimes } from 'lightcone'
import {
  authenticity,
  correspondent,
  honestMessagesGetThrough,
  meddler,
  noReplay,
} from 'lightcone/authentication'

const writer = correspondent({
  secrets: ['first', 'second', 'third'],
  changeKeyAfter: 8,
  windowSize: 4,
  via: 'mallory',
})

export default scenario({
  title: 'Only authentic messages are accepted, once each, despite faults and a man in the middle',
  nodes: { alice: writer, bob: writer, carol: writer, mallory: meddler() },
  faults: [chaos(), intrusions({ every: ms(20) })],
  until: ms(500),
  holds: [authenticity, noReplay, honestMessagesGetThrough],
  reaches: [
    sometimes('a message is refused as forged'),
    sometimes('a message is refused as replayed'),
    sometimes('a key is changed'),
  ],
})
