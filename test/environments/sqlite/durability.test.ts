import { at, crash, diskFault, kill, seconds, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { drivers } from './drivers.mjs'
import { createScenario, getOutput, runSimulated, writeScript } from './programs.ts'

const lasts = seconds(1)
const seeds = Array.from({ length: 24 }, (_, index) => index + 1)

describe.each(drivers)('%s', (driver) => {
  /** Commits twice to two tables, at 1 s. After a restart, prints their row counts. */
  function writeCommits(mode, level, afterwards = 'begin; delete from a') {
    return writeScript(
      driver,
      `const db = new Database('app.db')
      if (Date.now() > Date.UTC(2025, 0)) log(...['a', 'b'].map((name) => value(db, 'select count(*) from ' + name)))
      else {
        db.exec('create table a (n); create table b (n); pragma journal_mode = ${mode}; pragma synchronous = ${level}')
        const commit = 'begin; insert into a values (1); insert into b values (1); commit;'
        process.on('SIGUSR2', () => db.exec(commit + commit + '${afterwards}'))
        setInterval(() => {}, 9000)
      }`,
    )
  }

  function listOutcomes(script, faults, runSeeds = seeds) {
    const signals = [{ at: seconds(1), signal: 'SIGUSR2' }]
    const world = createScenario(script, { faults, signals })
    return [...new Set(runSeeds.flatMap((seed) => getOutput(world, seed)))].sort()
  }

  const powerFailure = at(seconds(2), crash('app', { lasts }))

  it.each([
    ['wal', 'full', ['2,2']],
    ['wal', 'normal', ['0,0', '1,1', '2,2']],
    ['wal', 'off', ['0,0', '1,1', '2,2']],
    ['delete', 'full', ['2,2']],
    ['truncate', 'full', ['2,2']],
    ['truncate', 'normal', ['1,1', '2,2']],
    ['persist', 'normal', ['2,2']],
    ['memory', 'full', ['2,2']],
    ['delete', 'off', ['0,0', '1,0', '1,1', '2,1', '2,2']],
  ])('in mode %s with synchronous %s, a power failure leaves %j', (mode, level, outcomes) => {
    const script = writeCommits(mode, level)
    expect(listOutcomes(script, [powerFailure])).toEqual(outcomes)
    expect(listOutcomes(script, [at(seconds(2), kill('app', { lasts }))], [1, 2])).toEqual(['2,2'])
  })

  it.each(['pragma wal_checkpoint', 'pragma wal_autocheckpoint = 1; create table c (n)'])(
    '%s makes earlier commits durable',
    (sql) => {
      expect(listOutcomes(writeCommits('wal', 'normal', sql), [powerFailure])).toEqual(['2,2'])
    },
  )

  it.each([
    ['torn-write', 'wal', 'normal', ['1,1', '2,2']],
    ['reordered-writes', 'wal', 'normal', ['0,0', '1,1', '2,2']],
    ['fsync-lies', 'wal', 'full', ['0,0', '1,1', '2,2']],
    ['lost-names', 'delete', 'full', ['1,1', '2,2']],
    ['lost-names', 'delete', 'extra', ['2,2']],
  ])('with %s, mode %s with synchronous %s leaves %j', (kind, mode, level, outcomes) => {
    const faults = [at(seconds(0.5), diskFault('app', kind)), powerFailure]
    expect(listOutcomes(writeCommits(mode, level), faults)).toEqual(outcomes)
  })

  it.each([
    ['delete', ['0,0', '1,1']],
    ['memory', ['0,0', '1,0']],
  ])('in mode %s, a kill during a commit leaves %j', (mode, outcomes) => {
    const script = writeCommits(mode, 'full')
    const killAfter = (micros) => [at(seconds(1) + micros, kill('app', { lasts }))]
    expect([5, 15].flatMap((time) => listOutcomes(script, killAfter(time), [1]))).toEqual(outcomes)
  })

  it.each([
    ['full', 'database or disk is full'],
    ['fsync-fails', 'disk I/O error'],
  ])('the disk fault %s fails commits, and rolls them back', (kind, message) => {
    const code = `const db = new Database('app.db'), create = 'create table if not exists t (n)'
      const insert = 'insert into t values (1);'
      db.exec(create)
      setTimeout(() => {
        for (const sql of [create, insert, 'begin;' + insert + 'commit']) console.log(attempt(() => db.exec(sql)))
        log(value(db, 'select count(*) from t'))
      }, 2000)`
    const faults = [at(seconds(1), diskFault('app', kind))]
    const output = runSimulated(writeScript(driver, code), { faults })
    expect(output).toEqual(['ok', message, message, '0'])
  })

  it('disk-error fails each commit in two ways, and rolls it back', async () => {
    const code = `const db = new Database('app.db'), insert = 'insert into t values (1);'
      while (attempt(() => db.exec('create table t (n)')) !== 'ok');
      const results = [insert, 'begin;' + insert + 'commit'].map((sql) => attempt(() => db.exec(sql)))
      const count = value(db, 'select count(*) from t')
      require('assert').equal(count, results.filter((result) => result === 'ok').length)`
    const check = (source) => {
      const app = program(writeScript(driver, source))
      const faults = [serviceFaults({ kinds: ['disk-error'] })]
      return simulated({ faults, seeds: 2, corpus: false }, (sim) => {
        sim.node('app', app)
        return sim.sleep(lasts)
      })
    }
    expect((await check(code)).callCoverage.singleFaults).toBe(6)
    await expect(check(`${code}; require('assert').equal(results[1], 'ok')`)).rejects.toThrow(
      'inject ENOSPC into `sqlite insert:t` #2 on app',
    )
  })
})
