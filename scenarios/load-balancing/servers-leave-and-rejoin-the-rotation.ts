import { at, crash, ms, percent, scenario } from 'lightcone'
import { type BalancerOptions, balancer } from 'lightcone/load-balancing'
import { type Exchange, expectRefusal, expectRoute, playScript } from './scripted-steps.ts'

/** Weighted round robin restarts at the first usable server whenever the rotation changes. */
const createBalancer = (servers: string, options: Omit<BalancerOptions, 'servers'>) =>
  balancer({ servers: servers.split(' '), policy: 'weighted', ...options })

const byRate = { every: ms(100), volume: 2 }

const nodes = {
  defaults: createBalancer('a b c', { outliers: {} }),
  half: createBalancer('a b c d', { outliers: { failures: 1, atMost: percent(50) } }),
  repeated: createBalancer('a b', { outliers: { failures: 1, ejectFor: ms(20) } }),
  forgiving: createBalancer('a b', { outliers: { failures: 1, ejectFor: ms(20), every: ms(100) } }),
  five: createBalancer('a b c d e', { outliers: byRate }),
  four: createBalancer('a b c d', { outliers: { ...byRate, deviations: 1 } }),
  panicking: createBalancer('a b c', { outliers: { failures: 1, atMost: percent(100) } }),
  empty: createBalancer('a', { outliers: { failures: 1 }, panicBelow: 0 }),
  checking: createBalancer('f b', { healthChecks: {} }),
  guarded: createBalancer('a', { breaker: {} }),
  weighted: createBalancer('a b c', { weights: { a: 5 } }),
}

function expectHealth(to: string, at: number, isHealthy: boolean): Exchange {
  return {
    at,
    to,
    message: { type: 'healthCheck', round: 1 },
    transcript: isHealthy ? [`1 ${to} → user: healthy, load 0`] : [],
  }
}

/** Ejects a twelve times. It is still out just before each ejection ends, and back just after. */
function expectGrowingEjections(): Exchange[] {
  const exchanges: Exchange[] = []
  for (let count = 1, start = 10; count <= 12; count++) {
    const duration = 20 * Math.min(count, 10)
    exchanges.push(
      ...expectRoute('repeated', start, 'a!'),
      ...expectRoute('repeated', start + duration - 5, 'b b'),
    )
    start += duration + 5
  }
  return exchanges
}

export default scenario({
  title: 'Ejections, health checks, panic and a breaker take servers out of use at exact times',
  faults: [at(ms(500), crash('f', { lasts: ms(3_000) }))],
  ...playScript(nodes, ['a', 'b', 'c', 'd', 'e', 'f'], {
    'weights 5, 1, 1 give a smooth sequence': expectRoute('weighted', 10, 'a a b a c a a'),
    'five failures eject one server, although 10 % of three is less than one': expectRoute(
      'defaults',
      10,
      'a! b c a! b c a! b c a! b c a! b c b c',
    ),
    'the cap keeps a second server in': expectRoute(
      'defaults',
      200,
      'b! c b! c b! c b! c b! c b c',
    ),
    'a server returns after 30 s, with its failures forgotten': [
      ...expectRoute('defaults', 30_060, 'b c b'),
      ...expectRoute('defaults', 30_075, 'a! b c a'),
    ],
    'exactly `atMost` may be ejected, and half of the servers are no cause for panic': expectRoute(
      'half',
      10,
      'a! b! c! d c d',
    ),
    'each ejection lasts longer, up to ten times the first': expectGrowingEjections(),
    // The sweep at 100 ms sees the first failure, and the one at 200 ms none.
    'an interval without failures forgives an ejection': [
      ...expectRoute('forgiving', 10, 'a!'),
      ...expectRoute('forgiving', 210, 'a! b b b b a'),
    ],
    'a server with too few attempts in an interval prevents a comparison of five': [
      ...expectRoute('five', 10, 'a! b c d e a! b c d'),
      ...expectRoute('five', 110, 'e a! b c d e a b c d'),
    ],
    'a low success rate among five servers ejects': expectRoute('five', 210, 'b c d e b'),
    'four servers are not compared': [
      ...expectRoute('four', 10, 'a! b c d a! b c d'),
      ...expectRoute('four', 110, 'a b c d'),
    ],
    'a balancer in panic uses all servers, and fails its own health checks': [
      ...expectRoute('panicking', 10, 'a!'),
      expectHealth('panicking', 15, true),
      ...expectRoute('panicking', 20, 'b! a b c'),
      expectHealth('panicking', 50, false),
    ],
    'a balancer without servers refuses requests, and fails its own health checks': [
      ...expectRoute('empty', 10, 'a!'),
      expectRefusal('empty', 20, 'no server'),
      expectHealth('empty', 60, false),
    ],
    // f misses the checks at 1, 2 and 3 s. A miss counts when the next check is due.
    'two missed checks remove a server, and two passed ones restore it': [
      {
        at: 2_990,
        to: 'checking',
        timeLeft: 5,
        transcript: ['1 checking → f: attempt 1, 5 left', '6 checking → user: timed out'],
      },
      ...expectRoute('checking', 3_005, 'b b'),
      ...expectRoute('checking', 4_990, 'b b'),
      ...expectRoute('checking', 5_005, 'f b'),
    ],
    'five consecutive failures open a breaker for 5 s, and so does a failed trial': [
      ...expectRoute('guarded', 10, 'a! a! a! a! a a! a! a! a! a!'),
      expectRefusal('guarded', 5_055, 'breaker open'),
      ...expectRoute('guarded', 5_060, 'a!'),
      expectRefusal('guarded', 10_060, 'breaker open'),
      ...expectRoute('guarded', 10_065, 'a a! a'),
    ],
  }),
})
