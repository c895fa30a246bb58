// Model-checks two-phase commit without symmetry reduction: <managers>. Prints the number of
// states.
import {
  cluster,
  resourceManager,
  scenario,
  seconds,
  transactionCommitConsistency,
  transactionManager,
  verify,
} from 'lightcone'

const managers = cluster(
  Number(process.argv[2]),
  resourceManager({ transactionManager: 'tm' }),
  'rm',
)
const { verdict, states } = verify(
  scenario({
    title: 'Two-phase commit, messages as a set',
    nodes: { ...managers, tm: transactionManager({ resourceManagers: Object.keys(managers) }) },
    until: seconds(1),
    holds: [transactionCommitConsistency],
    verify: { network: 'set' },
  }),
)
console.log(verdict === 'verified' ? states : verdict)
