import { constant, eventually, type Fault, ms, scenario, seconds, UsageError } from 'lightcone'
import { breakIt } from 'lightcone/course'
import { coordinator, participant } from '../counterparts.ts'

/** The run lasts 1 s, so it cannot show the recovery from a longer outage. */
const downtimeMax = ms(500)

/** @throws UsageError unless the answer is one crash, permanent or short. */
function requireSingleCrash(faults: readonly Fault[]): void {
  if (faults.length > 1 || faults.some(({ type }) => type !== 'crash'))
    throw new UsageError('The task asks for a single crash, and no other fault.')
  const [fault] = faults
  if (fault?.type === 'crash' && (fault.lasts ?? 0) > downtimeMax)
    throw new UsageError(
      'That node restarts in the end, and then everybody decides. The wait must last forever.',
    )
}

const notAllBlocked = eventually('some participant is not blocked', participant, (all, nodes) => {
  const isBlocked = all.every(({ log }, index) => log.at(-1) === 'yes' && nodes[index]!.up)
  return !isBlocked || `still in doubt: ${nodes.map(({ id }) => id).join(', ')}`
})

export default breakIt({
  fewest: 1,
  world(faults) {
    requireSingleCrash(faults.map(({ fault }) => fault))
    return scenario({
      title: 'Three participants wait for a decision',
      nodes: {
        coordinator: coordinator(),
        alice: participant(),
        bob: participant(),
        carol: participant(),
      },
      network: { latency: constant(ms(5)) },
      faults,
      until: seconds(1),
      holds: [notAllBlocked],
    })
  },
})
