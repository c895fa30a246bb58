import { crashes, linearizable, ms, registerModel, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { clients } from '../../store/clients.ts'

/**
 * Not a bug: NeDB appends without an fsync (lib/persistence.js:163), as the top of that file
 * documents.
 */
export default scenario({
  title: 'NeDB loses acknowledged writes in a power cut',
  nodes: { store: program('../programs/database.js'), ...clients },
  faults: [crashes({ every: ms(300), downFor: [ms(1), ms(10)] })],
  until: seconds(3),
  violates: [linearizable(registerModel())],
})
