import { diskFaults, ms, seconds, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, test } from 'vitest'
import { expectBug } from './finding.js'

describe.each([
  ['disk errors', serviceFaults({ kinds: ['disk-error'] })],
  ['a full disk', diskFaults({ kinds: ['full'], every: ms(5), lastFor: [ms(1), ms(5)] })],
])('under %s', (_name, fault) => {
  const check = (env, options) =>
    simulated({ faults: [fault], healAt: ms(100), seeds: 20, ...options }, (sim) => {
      const files = { settings: 'old settings' }
      sim.node('app', program('./programs/replace-file.js', { env, files }))
      return sim.sleep(seconds(1))
    })

  test('a truncated file replaces the good one', () => check({}, expectBug(/file is truncated/)))

  test('control: writeFile and rename keep the file whole', () => check({ IS_BY_HAND: '1' }))
})
