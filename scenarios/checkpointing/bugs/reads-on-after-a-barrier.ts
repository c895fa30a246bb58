import { at, cluster, crash, ms, scenario, seconds } from 'lightcone'
import { effectsAreExactlyOnce, streamManager, streamTask } from 'lightcone/checkpointing'

const manager = 'manager'
const barriers = 'aligned'
const bug = 'reads-on-after-a-barrier'

export default scenario({
  title:
    "Records between two inputs' barriers enter the checkpoint, and are applied again after a crash",
  nodes: {
    ...cluster(
      2,
      streamTask({ manager, outputs: ['counter1', 'counter2'], cost: ms(10) }),
      'source',
    ),
    ...cluster(
      2,
      streamTask({
        manager,
        inputs: ['source1', 'source2'],
        outputs: ['sink'],
        cost: ms(8),
        barriers,
        bug,
      }),
      'counter',
    ),
    sink: streamTask({ manager, inputs: ['counter1', 'counter2'], barriers, bug }),
    manager: streamManager({ tasks: ['source1', 'source2', 'counter1', 'counter2', 'sink'] }),
  },
  faults: [at(ms(950), crash('sink', { lasts: ms(50) }))],
  until: seconds(2),
  holds: [],
  violates: [effectsAreExactlyOnce],
})
