import { describe, expect, it } from 'vitest'
import { drivers } from './drivers.mjs'
import { createScenario, getOutput, runPlain, runSimulated, writeScript } from './programs.ts'

const open = `const db = new Database('app.db'); db.exec('create table t (n unique)');`
const reopen = `db.close(); log(new Database('app.db').prepare('select * from t').all())`

const scripts = {
  'scripts with triggers and errors': `
    db.exec(\`create trigger twice after insert on t when new.n < 9 begin
      select case 1 when 1 then ';' end; insert into t values (new.n * 10); end;; -- ;
      insert into t values (1)\`)
    log(attempt(() => db.exec('insert into t values (2); nonsense; insert into t values (3)')))
    log(attempt(() => db.exec('insert or fail into t values (4), (1)')))`,
  'iterators and RETURNING': `
    log([...db.prepare('insert into t values (1), (2) returning n').iterate()])
    log(value(db, 'with one as (select 7) insert into t select * from one returning n'))
    for (const row of db.prepare('insert into t values (3), (4) returning n').iterate()) break`,
  'locks between connections': `
    const other = new Database('./app.db', { timeout: 1 })
    for (const mode of ['delete', 'wal']) {
      db.exec('pragma journal_mode = ' + mode + '; begin; select * from t')
      log(attempt(() => other.prepare('insert into t values (?)').run(mode)))
      log(value(db, 'select count(*) from t'))
      db.exec('commit')
    }
    other.close()`,
  'a commit after another connection closes in a transaction': `
    const other = new Database('app.db')
    other.exec('create table u (n); begin; insert into u values (1)')
    other.close()
    db.exec('insert into t values (1)')`,
  settings: `
    const show = () => log(...['synchronous', 'busy_timeout', 'trusted_schema', 'journal_mode']
      .map((name) => db.prepare('pragma ' + name).get()), value(db, 'select * from pragma_synchronous()'))
    show()
    db.exec('pragma journal_mode = wal; insert into t values (1)')
    show()
    db.exec(\`PRAGMA main.synchronous('EXTRA'); pragma busy_timeout = 7; pragma trusted_schema = off;
      create table u (at default current_date); insert into u default values; begin\`)
    log(attempt(() => db.exec('pragma synchronous = 0')))
    show()
    log(db.prepare('pragma database_list').get().file === require('path').resolve('app.db'))`,
  'date functions': `
    db.exec('create index day on t (date(n))')
    for (const call of ["unixepoch('2020-02-03')", "unixepoch('2020-02-03', 'subsec')", 'date(null)',
      "julianday('2020-02-03 12:00')", "datetime(86400, 'unixepoch', 'localtime', '+1 month')",
      "strftime('%j', 2460000.5)", "timediff('2021-01-01', '2020-01-01')", 'length(randomblob(0))'])
      log(db.prepare('select typeof(x), x from (select ' + call + ' as x)').get())`,
  'the clock and the time zone in a schema': `
    const schemas = [
      "(at, b); create index iN on tN (at) where at > datetime('now')", "(at, b); create index iN on tN (date(at))",
      "(at, b); create index iN on tN (date(at, 'localtime'))", "(at check (at <= date('NOW')), b)",
      "(at check (at is null or at <= date()), b)", "(at, b, age as (julianday('now') - julianday(at)) stored)",
      "(at, b default (date('now')), day as (date(at)))", "(at check (timediff('now', at) > ''), b)",
      "(at check (at <= current_date), b)", "(at check (strftime('%s', at) < strftime('%s')), b)",
      "(at, b); insert into tN (at) values (1); create index iN on tN (unixepoch('subsec') - at)",
      "(at, b); insert into tN (at) values (1); alter table tN add c check (at < unixepoch('now'))",
      "(at, b); insert into tN (at) values (1); alter table tN add c as (unixepoch('now'))",
      "(at, b); create table uN (c check (c < date('now'))); create trigger gN after insert on tN begin insert into uN values (1); end",
    ]
    const fail = (body) => { try { body() } catch (error) { return [error.message, error.code, error.errcode] } }
    for (const [index, schema] of schemas.entries()) {
      const named = (sql) => sql.replace(/\\b([tiug])N/g, '$1' + index)
      log(schema, fail(() => db.exec(named('create table tN ' + schema))))
      const other = new Database('app.db')
      for (const at of ['2001-01-01', null]) log(fail(() => other.prepare(named('insert into tN (at) values (?)')).run(at)))
      log(fail(() => other.exec(named("insert into tN (at) values (date('now', '-1 day'))"))))
      log(fail(() => other.prepare(named('select * from tN')).all()))
      other.close()
    }
    const insert = db.prepare('insert into t values (:n)')
    insert.run({ n: '2001-01-01' })
    db.exec('create index day on t (date(n))')
    log(fail(() => insert.run({ n: 'now' })))`,
  'wrong numbers of arguments': `
    for (const call of ['random(1)', 'randomblob()', 'randomblob(1, 2)', 'timediff(1)'])
      log(attempt(() => db.prepare('select ' + call)))`,
  'a database that is deleted or renamed while open': `
    for (const mode of ['delete', 'truncate', 'memory', 'wal'])
      for (const move of [fs.unlinkSync, (name) => fs.renameSync(name, name + '2')]) {
        const name = mode + move.name, moved = new Database(name)
        moved.exec('pragma journal_mode = ' + mode + '; create table t (n)')
        move(name)
        for (const sql of ['insert into t values (1)', 'delete from t where 0', 'create temp table u (n)'])
          log(mode, attempt(() => moved.exec(sql)), value(moved, 'select count(*) from t'))
      }
    fs.renameSync('app.db', 'away.db')
    log(attempt(() => new Database('away.db').exec('insert into t values (1)')))
    fs.renameSync('away.db', 'app.db')
    db.exec('insert into t values (2)')`,
  'files that cannot be opened': `
    fs.writeFileSync('text', 'no database'.repeat(99))
    for (const name of ['missing/app.db', '.', 'text'])
      log(attempt(() => new Database(name).exec('create table u (n)')))
    const readOnly = { [sqlite.DatabaseSync ? 'readOnly' : 'readonly']: true }
    for (const name of ['app.db', 'absent.db'])
      log(attempt(() => new Database(name, readOnly).exec('delete from t')))`,
  'copies of the file, and databases in memory': `
    db.exec("attach ':memory:' as m; create table m.u as select 5; insert into t select * from u")
    fs.copyFileSync('app.db', 'copy.db')
    log(value(new Database('copy.db'), 'select n from t'), value(new Database(':memory:'), 'select 1'))`,
}

const ownInterfaces = {
  'better-sqlite3': `
    const insert = db.prepare('insert into t values (@n)')
    const add = db.transaction((...numbers) => numbers.map((n) => insert.run({ n })))
    log(add.immediate(1, 2), db, insert.source, insert.database === db)
    try { add(3, 1) } catch (error) { log(error instanceof Database.SqliteError, error.code) }
    db.table('three', { columns: ['n'], *rows() { yield [3] } })
    db.aggregate('product', { start: 1, step: (all, n) => all * n })
    log(db.prepare('select product(n + ?) from three').pluck().bind(1).get(), db.pragma('user_version'))
    log(value(new Database(db.serialize()), 'select sum(n) from t'))
    new Database('app.db', { verbose: log }).exec('insert into t values (9)').close()`,
  'node:sqlite': `
    const session = db.createSession(), sql = db.createTagStore()
    db.exec('create table u (n primary key)')
    log(sql.run\`insert into u values (\${1})\`, sql.all\`select * from u\`, sql.size)
    const other = new Database(require('url').pathToFileURL('a b.db'), { open: false })
    log(other.isOpen, attempt(() => other.exec('select 1')))
    other.open()
    other.exec('create table u (n primary key)')
    log(other.applyChangeset(session.changeset()), other.location() === process.cwd() + '/a b.db')
    other.close()
    log(value(new Database('a b.db'), 'select n from u'))
    const image = db.serialize(), rows = db.prepare('values (1), (2)').iterate()
    log(rows.next(), attempt(() => db.deserialize('text')), [...rows])
    db.prepare('insert into t values (1), (2) returning n').iterate().next()
    for (const dbName of ['absent', 'main']) {
      const query = db.prepare('values (1), (2)')
      query.iterate().next()
      log(attempt(() => db.deserialize(image, { dbName })), attempt(() => query[Symbol.dispose]()))
    }`,
}

describe.each(drivers)('%s', (driver) => {
  it.each(Object.entries({ ...scripts, 'its own interface': ownInterfaces[driver] }))(
    'agrees with plain Node.js on %s',
    (_, code) => {
      const script = writeScript(driver, `${open} ${code}; ${reopen}`)
      expect(runSimulated(script)).toEqual(runPlain(script))
    },
  )

  it('takes time and randomness from the run', () => {
    const code = `const db = new Database(':memory:')
      db.exec('create table t (at default current_timestamp, id default (hex(randomblob(8)) || random()))')
      setTimeout(() => {
        log(value(db, 'insert into t default values returning at'), value(db, "select time('subsec')"),
          value(db, "select strftime('%s') - unixepoch('NOW', 'start of day')"))
        log(value(db, 'select id from t'))
      }, 2500)`
    const world = createScenario(writeScript(driver, code))
    const [times, id] = getOutput(world)
    expect(times).toBe('"2025-01-01 00:00:02","00:00:02.500",2')
    expect([1, 2].map((seed) => getOutput(world, seed)[1] === id)).toEqual([true, false])
  })

  it('waits for a lock in virtual time', () => {
    const code = `${open} db.exec('begin immediate')
      const other = new Database('app.db', { timeout: 9000 }), start = Date.now()
      log(attempt(() => other.exec('delete from t')), Date.now() - start)`
    expect(runSimulated(writeScript(driver, code))).toEqual(['"database is locked",9000'])
  })

  it.each([
    ...['delete', 'wal', 'truncate', 'persist', 'memory'].map((mode) => `journal_mode = ${mode}`),
    'auto_vacuum = full',
    'locking_mode = exclusive',
  ])('with %s, the simulated file has the data of each random commit', (pragma) => {
    const code = `const db = new Database('app.db'), { randomInt } = require('crypto')
      db.exec(\`pragma page_size = 512; pragma ${pragma}; pragma cache_size = 2;
        pragma secure_delete = off; pragma wal_autocheckpoint = 50; create table t (id integer primary key, data)\`)
      const insert = 'replace into t values (random() % 9, randomblob(abs(random() % 20000)))'
      const remove = 'delete from t where random() % 2'
      const steps = [insert, insert, insert, remove, 'vacuum', ['begin', insert, insert, 'rollback'],
        ['begin', remove, insert, 'savepoint s', insert, 'rollback to s', insert, 'commit']]
      const dump = "select group_concat(id || hex(data)) from t"
      let equalCount = 0
      for (let step = 0; step < 100; step++) {
        db.exec([steps[randomInt(steps.length)]].flat().join(';'))
        fs.copyFileSync('app.db', 'copy.db')
        const copy = new Database('copy.db')
        equalCount += value(copy, 'pragma integrity_check') === 'ok' && value(copy, dump) === value(db, dump)
        copy.close()
      }
      log(equalCount)`
    expect(runSimulated(writeScript(driver, code))).toEqual(['100'])
  })
})
