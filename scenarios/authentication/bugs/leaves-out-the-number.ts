import { ms, scenario } from 'lightcone'
import { correspondent, meddler, noReplay } from 'lightcone/authentication'

const writer = correspondent({
  secrets: ['unknown to mallory'],
  bug: 'leaves-out-the-number',
  via: 'mallory',
})

export default scenario({
  title: 'An old message is accepted again under a new number',
  nodes: { alice: writer, bob: writer, mallory: meddler({ tricks: ['renumber'] }) },
  until: ms(200),
  violates: [noReplay],
})
