import { cluster, mean, ms, racks, scenario, seconds } from 'lightcone'
import { nodeManager, noJobStarves, resourceManager, type TimedJob } from 'lightcone/scheduling'

/** Small jobs, each block of which is on three of twelve machines. */
const jobs = Array.from(
  { length: 30 },
  (_, job): TimedJob => ({
    name: `job${job}`,
    tasks: 3,
    duration: [seconds(1), seconds(3)],
    near: (task) => [0, 4, 5].map((offset) => `n${((5 * job + task + offset) % 12) + 1}`),
  }),
)

// lightcone sweep scheduling/a-little-patience-for-locality --vary waitMs=0,250,1000,3000
export default scenario({ waitMs: 1_000 }, ({ waitMs }) => ({
  title: 'With a one-second locality wait, nearly all tasks run node-local and jobs finish sooner',
  nodes: {
    master: resourceManager({ localityWait: ms(waitMs), measured: true, jobs }),
    ...cluster(12, nodeManager()),
  },
  machines: racks({
    r1: ['n1', 'n2', 'n3', 'n4'],
    r2: ['n5', 'n6', 'n7', 'n8'],
    r3: ['n9', 'n10', 'n11', 'n12'],
  }),
  until: seconds(25),
  holds: [noJobStarves, mean('most tasks are node-local', 'locality', { above: 0.8 })],
}))
