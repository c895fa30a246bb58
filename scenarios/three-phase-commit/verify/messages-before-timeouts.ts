import { ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  type CommitSite,
  isCommittable,
  isUncertainSite,
  siteHasDecided,
  threePhaseCommit,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { agreement, noReversal, commitOnlyIfAllVotedYes } = threePhaseCommitProperties
const site = threePhaseCommit({ vote: 'yes', sendingTime: ms(1) })

/** No running site has voted yes without deciding. */
const haveDecided = (...sites: readonly CommitSite[]) =>
  !sites.some((state) => isUncertainSite(state) || isCommittable(state))

// The converse of T5: in a synchronous system, sites agree and do not block as long as one stays
// up.
export default scenario({
  title:
    'Three-phase commit does not block if timeouts exceed message delays, whichever sites crash',
  nodes: {
    coordinator: threePhaseCommit({ participants: ['alice', 'bob', 'carol'], sendingTime: ms(1) }),
    alice: site,
    bob: site,
    carol: site,
  },
  network: { latency: uniform(ms(1), ms(5)) },
  until: seconds(1),
  holds: [agreement, noReversal, commitOnlyIfAllVotedYes],
  reaches: [
    sometimes('all have committed', threePhaseCommit, (sites) =>
      sites.every((state) => siteHasDecided(state, 'commit')),
    ),
  ],
  verify: {
    synchronous: true,
    crashes: 3,
    restarts: 0,
    mayEnd: ({ coordinator, alice, bob, carol }) => haveDecided(coordinator, alice, bob, carol),
  },
})
