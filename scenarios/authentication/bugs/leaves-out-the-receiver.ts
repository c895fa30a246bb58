import { ms, scenario } from 'lightcone'
import { authenticity, correspondent, meddler } from 'lightcone/authentication'

const writer = correspondent({
  secrets: ['unknown to mallory'],
  bug: 'leaves-out-the-receiver',
  via: 'mallory',
})

export default scenario({
  title: 'A message is accepted by the wrong receiver',
  nodes: { alice: writer, bob: writer, carol: writer, mallory: meddler({ tricks: ['redirect'] }) },
  until: ms(200),
  violates: [authenticity],
})
