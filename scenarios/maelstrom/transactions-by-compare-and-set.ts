import { crashes, ms, scenario } from 'lightcone'
import { maelstrom } from 'lightcone/maelstrom'

/** The nodes are stateless, so their crashes lose nothing. */
export default scenario({
  title: 'Transactions that swap one value of lin-kv are strictly serializable',
  ...maelstrom('../../examples/maelstrom/transactions.js', {
    workload: 'txn-list-append',
    operations: 6,
    duration: ms(200),
    timeout: ms(50),
  }),
  faults: [crashes({ every: ms(40), downFor: [ms(1), ms(5)] })],
})
