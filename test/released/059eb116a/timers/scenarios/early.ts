import { ms, scenario, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'

export default scenario({
  title: 'Ticker',
  nodes: { app: program('../ticker.js', { env: { FAILS_IF: 'early' } }) },
  faults: [serviceFaults({ kinds: ['early-timers'] })],
  until: ms(300),
})
