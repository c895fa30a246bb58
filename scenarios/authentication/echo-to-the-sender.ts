import { ms, scenario, sometimes } from 'lightcone'
import {
  authenticity,
  correspondent,
  honestMessagesGetThrough,
  meddler,
  noReplay,
} from 'lightcone/authentication'

const writer = correspondent({ secrets: ['unknown to mallory'], via: 'mallory' })

export default scenario({
  title: 'A message reflected to its sender is not accepted as a reply',
  nodes: { alice: writer, bob: writer, mallory: meddler({ tricks: ['reflect'] }) },
  until: ms(200),
  holds: [authenticity, noReplay, honestMessagesGetThrough],
  reaches: [sometimes('a message is refused as forged')],
})
