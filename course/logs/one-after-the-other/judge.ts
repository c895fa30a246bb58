import { always, defineNode, eventually, ms, scenario, sometimes, uniform } from 'lightcone'
import { repair } from 'lightcone/course'
import type * as solution from './solution.ts'

const bank = defineNode<{ accounts: string[]; refused: string[] }, solution.Message>('bank', {
  initial: () => ({ accounts: [], refused: [] }),
  on: {
    event(state, { event: { account, what } }) {
      if (what === 'open') state.accounts.push(account)
      else if (!state.accounts.includes(account)) state.refused.push(account)
    },
  },
})

export default repair<typeof solution>({
  world: ({ shop, partition }) =>
    scenario({
      title: 'A shop writes to a log with two partitions, and a bank reads it',
      nodes: { shop: shop(), partition0: partition(), partition1: partition(), bank: bank() },
      network: { latency: uniform(ms(1), ms(20)), order: 'fifo' },
      until: ms(60),
      holds: [
        always(
          'an account is opened before anything is paid in',
          bank,
          (banks) =>
            banks.every(({ refused }) => refused.length === 0) ||
            `the bank was to pay into the account of ${banks[0]!.refused[0]}, and knows of none`,
        ),
        eventually('all accounts are opened', bank, ([state]) => state!.accounts.length === 3),
      ],
      reaches: [
        sometimes('both partitions are used', partition, (all) =>
          all.every(({ log }) => log.length > 0),
        ),
      ],
    }),
  seeds: 100,
})
