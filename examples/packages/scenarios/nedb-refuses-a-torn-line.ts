import { at, crashes, diskFault, ms, noCrash, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { clients } from '../../store/clients.ts'

/**
 * A partial last line counts as corruption, and NeDB tolerates 10% corrupt lines
 * (lib/persistence.js:274). With fewer than ten lines, one power cut exceeds that.
 * `corruptAlertThreshold` changes the limit.
 */
export default scenario({
  title: 'A small NeDB database fails to open after a torn write',
  nodes: { store: program('../programs/database.js'), ...clients },
  faults: [
    at(0, diskFault('store', 'torn-write')),
    crashes({ every: ms(300), downFor: [ms(1), ms(10)] }),
  ],
  until: seconds(3),
  violates: [noCrash],
})
