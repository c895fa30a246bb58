import { crashes, linearizable, ms, registerModel, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { clients } from '../../../examples/store/clients.ts'

/** After a crash the file is intact but old, so an acknowledged write is lost. */
export default scenario({
  title: 'A crash undoes a rename whose directory was not synced',
  nodes: {
    store: program('../../../examples/store/server.ts', { env: { FORGETS: 'directory' } }),
    ...clients,
  },
  faults: [crashes({ every: ms(120), downFor: [ms(1), ms(10)] })],
  until: seconds(2),
  violates: [linearizable(registerModel())],
})
