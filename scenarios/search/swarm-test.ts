import {
  at,
  chaos,
  cluster,
  crash,
  crashes,
  eventually,
  lateMessages,
  ms,
  percent,
  poisson,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  answeredWithin,
  resultsAreComplete,
  type SearchBug,
  sampleDocuments,
  searchCluster,
  searchRoot,
  searchUsers,
} from 'lightcone/search'
import { clicksAreCounted, leavesObeyCancellations, rootKeepsTime } from './swarm-properties.ts'

const documents = sampleDocuments(40)
const deadline = ms(120)
const hedgeAfter = ms(10)
const probationOptions = { slowerThan: ms(40), probeEvery: ms(50), strikes: 3 }

const probationEnds = eventually(
  'probation ends',
  searchRoot,
  ([root]) => Object.keys(root!.probation).length === 0,
)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    shards: 3,
    requests: 'tied and hedged',
    probation: true,
    spareCategories: 1,
    k: 5,
    users: 1,
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, shards, requests, probation, spareCategories, k, users, slowDisks, nemesis }) => {
    const [isTied, isHedged] = [requests.includes('tied'), requests.includes('hedged')]
    // A second request must then hide the dead leaf, so the budget has to allow every hedge.
    const hasDeadLeaf = nemesis === 'dead leaf' && (isTied || isHedged)
    const budget = hasDeadLeaf ? { budget: percent(100), burst: 50 } : { burst: 2 }
    const search = searchCluster(
      {
        ...(bug !== '' && { bug: bug as SearchBug }),
        documents,
        shards,
        replicas: isTied && isHedged ? 3 : 2,
        work: uniform(ms(1), ms(8)),
        deadline,
        tied: isTied,
        hedge: isHedged ? { after: hedgeAfter, ...budget } : null,
        probation: probation ? probationOptions : null,
        spareCategories,
      },
      cluster(
        users,
        searchUsers({ arrivals: poisson(30 / users), k, categories: 2, clicks: percent(40) }),
        'user',
      ),
    )
    const lastFor = [ms(10), ms(600)] as const
    const late = lateMessages({ every: ms(50), by: [ms(20), seconds(1)] })
    const restarts = [
      crashes({ nodes: ['root'], every: ms(300), downFor: [ms(1), ms(30)] }),
      crashes({ nodes: ['user1'], every: seconds(1), downFor: [ms(1), ms(30)] }),
    ]
    const faults =
      nemesis === 'restarts'
        ? restarts
        : [chaos({ every: ms(100), lastFor, include: ['clockJump'] })]
    return {
      title: 'Results are correct for the shards that they cover, and complete once faults end',
      unboundedOutages: true,
      swarm: {
        shards: [1, 2, 4],
        requests: ['single', 'hedged', 'hedged', 'tied', 'tied and hedged'],
        probation: [true, false],
        spareCategories: [0, 1, 10],
        k: [1, 5, 40],
        users: [1, 2],
        slowDisks: [true, false],
        nemesis: ['chaos', 'chaos', 'restarts', 'dead leaf'],
      },
      nodes: search.nodes,
      network: { latency: uniform(ms(1), ms(4)) },
      ...(slowDisks ? { storage: { persist: ms(2) } } : {}),
      ...(hasDeadLeaf
        ? { faults: [at(ms(100), crash('s1r1'))] }
        : { faults: [...faults, late], healAt: ms(1_500) }),
      until: ms(2_500),
      holds: [
        ...search.safety,
        ...search.liveness,
        ...(hasDeadLeaf ? [] : [probationEnds]),
        clicksAreCounted,
        leavesObeyCancellations,
        rootKeepsTime({ deadline, hedgeAfter, probation: probation ? probationOptions : null }),
        resultsAreComplete(ms(200)),
        answeredWithin(deadline + ms(30)),
      ],
      reaches: [
        sometimes('a hedge wins'),
        sometimes('a result is partial'),
        sometimes('a leaf is back from probation'),
      ],
    }
  },
)
