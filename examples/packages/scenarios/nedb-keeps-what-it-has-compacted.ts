import { crashes, linearizable, ms, registerModel, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { clients } from '../../store/clients.ts'

/**
 * A compaction writes a new file, syncs it, renames it and syncs the directory. A crash at any
 * point leaves one complete file.
 */
export default scenario({
  title: 'Data that NeDB has compacted survives power cuts',
  nodes: { store: program('../programs/database.js', { env: { COMPACTS: 'yes' } }), ...clients },
  faults: [crashes({ every: ms(300), downFor: [ms(1), ms(10)] })],
  until: seconds(3),
  holds: [linearizable(registerModel())],
})
