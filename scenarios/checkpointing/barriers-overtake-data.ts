import { chaos, cluster, ms, scenario, seconds, sometimes } from 'lightcone'
import { streamGoesOn, streamInvariants, streamManager, streamTask } from 'lightcone/checkpointing'

const manager = 'manager'
const barriers = 'unaligned'

export default scenario({
  title: 'Unaligned barriers overtake queued records, which become part of the checkpoint',
  nodes: {
    ...cluster(
      2,
      streamTask({ manager, outputs: ['counter1', 'counter2'], cost: ms(25) }),
      'source',
    ),
    ...cluster(
      2,
      streamTask({
        manager,
        inputs: ['source1', 'source2'],
        outputs: ['sink'],
        cost: ms(10),
        barriers,
      }),
      'counter',
    ),
    sink: streamTask({ manager, inputs: ['counter1', 'counter2'], barriers }),
    manager: streamManager({ tasks: ['source1', 'source2', 'counter1', 'counter2', 'sink'] }),
  },
  faults: [chaos()],
  healAt: seconds(2),
  until: seconds(4),
  holds: [...streamInvariants, streamGoesOn({ checkpoints: 5 })],
  reaches: [sometimes('a stream starts again'), sometimes('a checkpoint is complete')],
})
