import { crash, kill, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { drivers } from './drivers.mjs'
import { writeScript } from './programs.ts'

describe.each(drivers)('the report of %s', (driver) => {
  /** Returns the report of a test that fails after `act`. The program gets SIGUSR2 at 1 s. */
  async function report(code, act, seed = 1) {
    const script = writeScript(driver, `const db = new Database('app.db'); ${code}`)
    const app = program(script, { signals: [{ at: seconds(1), signal: 'SIGUSR2' }] })
    const { message } = await simulated({ seed, corpus: false }, async (sim) => {
      sim.node('app', app)
      await act(sim)
      expect.fail()
    }).catch((error) => error)
    return message.replace(/\s+/g, ' ')
  }

  it.each([
    [5, 'interrupts commit', kill],
    [11, 'comes after the commit, but before the return, of commit', kill],
    [900, 'lost the unsynced commit of insert into t values (1) and 1 more write', crash],
  ])('says of a fault %d µs into a commit that it %s', async (delay, text, stop) => {
    const code = `db.exec('create table if not exists t (n); pragma journal_mode = wal; pragma synchronous = ${stop === kill ? 'full' : 'normal'}')
      process.on('SIGUSR2', () => db.exec('begin; insert into t values (1); insert into t values (2); commit'))
      setInterval(() => {}, 9000)`
    const act = async (sim) => {
      await sim.sleep(seconds(1) + delay)
      await sim.inject(stop('app', { lasts: seconds(1) }))
      await sim.sleep(seconds(2))
    }
    const reports = []
    for (const seed of [1, 2, 3]) reports.push(await report(code, act, seed))
    expect(reports.join()).toContain(text)
  })

  it('has the first of the polls that find nothing, after each change', async () => {
    const code = `db.exec('create table t (at)')
      process.on('SIGUSR2', () => {})
      setInterval(() => db.prepare('select at from t where at > ?').all(Date.now()), 2000)
      setTimeout(() => db.exec('insert into t values (1)'), 9000)`
    const text = await report(code, (sim) => sim.sleep(seconds(21)))
    expect(text.match(/select at from t/g)).toHaveLength(2)
    expect(text).toContain('repeats its statements, without a result (8 times')
    expect(text).not.toContain('better-sqlite3/lib/methods')
  })
})
