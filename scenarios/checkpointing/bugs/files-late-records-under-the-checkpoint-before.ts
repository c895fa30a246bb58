import { cluster, ms, scenario, seconds } from 'lightcone'
import { outputIsExactlyOnce, streamManager, streamTask } from 'lightcone/checkpointing'

const manager = 'manager'
const barriers = 'unaligned'
const bug = 'files-late-records-under-the-checkpoint-before'

export default scenario({
  title:
    "A record overtaken by a barrier is assigned to that barrier's completed checkpoint, and is lost",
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
  until: seconds(2),
  holds: [],
  violates: [outputIsExactlyOnce],
})
