import { ms, scenario } from 'lightcone'
import { correspondent, honestMessagesGetThrough, meddler } from 'lightcone/authentication'

const writer = correspondent({
  secrets: ['unknown to mallory'],
  bug: 'moves-the-window-first',
  via: 'mallory',
})

export default scenario({
  title: 'A rejected forgery with a high number blocks every later authentic message',
  nodes: { alice: writer, bob: writer, mallory: meddler({ tricks: ['renumber'] }) },
  until: ms(200),
  violates: [honestMessagesGetThrough],
})
