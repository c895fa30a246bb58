import {
  always,
  eventually,
  ms,
  partitions,
  pauses,
  percent,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { program } from 'lightcone/host'

const none: Record<string, number> = {}
const fragmentation = percent(20)
const buyer = program('../programs/ticket-buyer.js', {
  state: { bought: none, announced: none },
  fragmentation,
})

/**
 * An order that timed out may have been served. Orders have unique names, so retries are
 * idempotent.
 */
export default scenario({
  title: 'A fastify and ws service issues one ticket per order, however often axios retries',
  nodes: {
    office: program('../programs/ticket-office.js', { fragmentation }),
    alice: buyer,
    bob: buyer,
  },
  faults: [
    partitions({ every: ms(500), lastFor: [ms(100), ms(400)] }),
    pauses({ every: ms(700), lastFor: [ms(50), ms(300)] }),
  ],
  healAt: seconds(2),
  until: seconds(5),
  holds: [
    always('what is announced is what was bought', buyer, (all) =>
      all.every(({ bought, announced }) =>
        Object.entries(bought).every(([order, ticket]) => (announced[order] ?? ticket) === ticket),
      ),
    ),
    eventually(
      'the tickets from 1 to 20 are sold',
      buyer,
      (all) =>
        new Set(all.flatMap(({ bought }) => Object.values(bought).filter((ticket) => ticket <= 20)))
          .size === 20,
    ),
  ],
  reaches: [
    sometimes('a ticket is announced', buyer, (all) =>
      all.some(({ announced }) => Object.keys(announced).length > 0),
    ),
  ],
})
