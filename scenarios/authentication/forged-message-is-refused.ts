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
  title:
    'Forgeries with altered content, number or tag are rejected, and do not block authentic messages',
  nodes: {
    alice: writer,
    bob: writer,
    mallory: meddler({ tricks: ['rewrite', 'renumber', 'truncate'] }),
  },
  until: ms(200),
  holds: [authenticity, noReplay, honestMessagesGetThrough],
  reaches: [sometimes('a message is refused as forged')],
})
