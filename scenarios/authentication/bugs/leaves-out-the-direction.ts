import { ms, scenario } from 'lightcone'
import { authenticity, correspondent, meddler } from 'lightcone/authentication'

const writer = correspondent({
  secrets: ['unknown to mallory'],
  bug: 'leaves-out-the-direction',
  via: 'mallory',
})

export default scenario({
  title: 'A sender accepts its own reflected message as a reply',
  nodes: { alice: writer, bob: writer, mallory: meddler({ tricks: ['reflect'] }) },
  until: ms(400),
  violates: [authenticity],
})
