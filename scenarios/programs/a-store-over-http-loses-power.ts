import { crashes, linearizable, ms, registerModel, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { clients } from '../../examples/store/clients.ts'

/**
 * The server syncs the new file, renames it and syncs the directory before it acknowledges a write.
 */
export default scenario({
  title: 'A Node server that replaces its file with two fsyncs survives power cuts',
  nodes: { store: program('../../examples/store/server.ts'), ...clients },
  faults: [crashes({ every: ms(120), downFor: [ms(1), ms(10)] })],
  until: seconds(2),
  holds: [linearizable(registerModel())],
})
