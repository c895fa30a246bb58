import { crashes, ms, noCrash, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { clients } from '../../../examples/store/clients.ts'

/** The rename reaches the disk but the contents do not, so the server cannot restart. */
export default scenario({
  title: 'A file that is renamed before it is synced may be empty after a crash',
  nodes: {
    store: program('../../../examples/store/server.ts', { env: { FORGETS: 'file' } }),
    ...clients,
  },
  faults: [crashes({ every: ms(120), downFor: [ms(1), ms(10)] })],
  until: seconds(2),
  violates: [noCrash],
})
