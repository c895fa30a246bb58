import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { betterSqlite3, drivers } from './drivers.mjs'
import { createFolder, runPlain, runSimulated, writeScript } from './programs.ts'

describe.each(drivers)('%s', (driver) => {
  it.each([
    ['ATTACH', `db.exec("select 1; attach '" + path + "' as other; create table other.t (n)")`],
    ['ATTACH', `db.prepare('attach database ? as other').run(path)`],
    ['VACUUM INTO', `db.prepare('vacuum main into ?').run(path)`],
    ['temp_store_directory', `db.prepare("pragma temp_store_directory = '" + folder + "'")`],
    ['backup', 'db.backup ? db.backup(path) : sqlite.backup(db, path)'],
    ['extension', 'db.loadExtension(path)'],
    ['extension', `db.prepare('select load_extension(?)').get(path)`],
    ['plain path', `new Database('file:' + path + '?mode=rwc').exec('create table t (n)')`],
    [
      'attached databases',
      `fs.writeFileSync('b.db-journal', 'd9d505f920a163d7', 'hex'); new Database('b.db')`,
    ],
    ['open database', `fs.writeFileSync('app.db', ''); db.exec('select 1')`],
  ])('refuses with "%s": %s', (message, code) => {
    const folder = createFolder()
    const script = writeScript(
      driver,
      `const db = new Database('app.db'), folder = process.argv[2], path = folder + '/real.db'
      fs.mkdirSync(folder, { recursive: true })
      attempt(() => { ${code} })`,
    )
    expect(() => runSimulated(script, { args: [folder] })).toThrow(message)
    expect(readdirSync(folder)).toEqual([])
  })

  it('refuses the writes of inline code to a real file, and no others', async () => {
    const library = createRequire(import.meta.url)(
      driver === 'node:sqlite' ? driver : betterSqlite3,
    )
    const Database = library.DatabaseSync ?? library
    const db = new Database(join(createFolder(), 'real.db'))
    db.exec('create table t (n)')
    const insert = db.prepare('insert into t values (1)')
    const run = (body) => simulated({ seed: 1, corpus: false }, async () => body())
    for (const write of [
      () => insert.run(),
      () => db.exec('pragma user_version = 1'),
      () => [...db.prepare('delete from t returning n').iterate()],
      () => db.exec('select 1; drop table t'),
    ])
      await expect(run(write)).rejects.toThrow('on a real SQLite file')
    await run(() => {
      new Database(':memory:').exec('create table t (n)')
      db.exec('pragma foreign_keys = on; begin; create table if not exists t (n); commit')
      expect(db.prepare('pragma table_info(t)').all()).toHaveLength(1)
      expect(db.prepare('select n from t').all()).toEqual([])
    })
    expect(insert.run().changes).toBe(1)
    db.close()
  })

  it('leaves real files as they were, whichever way inline code takes to them', async () => {
    const library = createRequire(import.meta.url)(
      driver === 'node:sqlite' ? driver : betterSqlite3,
    )
    const open = (path) => new (library.DatabaseSync ?? library)(path)
    const folder = createFolder()
    const path = join(folder, 'real.db')
    const [db, memory, attaching] = [path, ':memory:', ':memory:'].map(open)
    for (const database of [db, memory]) database.exec('create table t (n primary key)')
    attaching.prepare('attach ? as real').run(path)
    const ways = [
      () => (library.backup ? library.backup(memory, path) : memory.backup(path)),
      () => attaching.exec('insert into real.t values (1)'),
      () => attaching.prepare('insert into real.t values (1)').run(),
      () => db.exec('pragma journal_mode = wal'),
      () => db.exec('vacuum'),
      () => memory.prepare(`pragma temp_store_directory = '${folder}'`),
      () => open(join(folder, 'new.db')),
    ]
    if (driver === 'node:sqlite') {
      const session = memory.createSession()
      memory.exec('insert into t values (1)')
      const store = db.createTagStore()
      ways.push(
        () => db.applyChangeset(session.changeset()),
        () => store.run`insert into t values (${1})`,
        () => [...store.iterate`insert into t values (${1}) returning n`],
        () => memory.createTagStore().run`attach ${path} as real`,
        () => open(`file:${folder}/new.db?mode=rwc`),
      )
    }
    const run = (body) => simulated({ seed: 1, corpus: false }, async () => body())
    const before = readFileSync(path)
    for (const way of ways) {
      await expect(run(way), String(way)).rejects.toMatchObject({ name: 'UsageError' })
      expect(readdirSync(folder), String(way)).toEqual(['real.db'])
      expect(readFileSync(path).equals(before), String(way)).toBe(true)
    }
    await run(() => {
      db.exec('pragma journal_mode = delete')
      if (driver !== 'node:sqlite') return
      open(path).exec('select * from t')
      open('file:shared?mode=memory').exec('create table t (n)')
      expect(db.createTagStore().all`select * from t`).toEqual([])
      expect(memory.createTagStore().run`replace into t values (${2})`.changes).toBe(1)
    })
  })

  /** Runs a script in a new process and folder, with `Database` loaded before lightcone. */
  function runBeforeLightcone(before: string, after: string): string[] {
    const code = `const library = require(process.argv[1]), Database = library.DatabaseSync ?? library
      const db = new Database(process.argv[2] + '/real.db')
      db.exec('create table t (n)')
      ${before}
      const run = (body) => require('lightcone/inline')
        .simulated({ seed: 1, corpus: false }, () => void body())
        .then(() => 'passed', ({ name }) => name)
      async function main() {
        const outcomes = [${after}]
        console.log(JSON.stringify([...outcomes, db.prepare('select n from t').all().length]))
      }
      main()`
    const args = ['-e', code, driver === 'node:sqlite' ? driver : betterSqlite3, createFolder()]
    const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    expect(status, stderr).toBe(0)
    return JSON.parse(stdout)
  }

  it('refuses a statement from before lightcone if it may write to a file', () => {
    const before = `const memory = new Database(':memory:')
      memory.exec('create table t (n)')
      const [real, harmless] = [db, memory].map((it) => it.prepare('insert into t values (1)'))
      const query = db.prepare('select n from t')`
    const after = `await run(() => query.all()), await run(() => real.run()), real.run().changes,
      await run(() => harmless.run())`
    // A statement of node:sqlite does not know its database.
    const inMemory = driver === 'node:sqlite' ? 'UsageError' : 'passed'
    expect(runBeforeLightcone(before, after)).toEqual(['passed', 'UsageError', 1, inMemory, 1])
  })

  it('refuses the write of code that resumes after its run', () => {
    const before = `let open, outcome
      const ready = new Promise((resolve) => (open = resolve))
      const write = () => db.exec('insert into t values (1)')`
    const after = `await run(() => (outcome = ready.then(write).catch(({ name }) => name))),
      await (open(), outcome)`
    expect(runBeforeLightcone(before, after)).toEqual(['passed', 'UsageError', 0])
  })

  it('opens an absolute path on the simulated disk', () => {
    const folder = createFolder()
    const code = `fs.mkdirSync(process.argv[2], { recursive: true })
      new Database(process.argv[2] + '/real.db').exec('create table t (n)')
      log(fs.readdirSync(process.argv[2]))`
    expect(runSimulated(writeScript(driver, code), { args: [folder] })).toEqual(['["real.db"]'])
    expect(readdirSync(folder)).toEqual([])
  })

  it("reads the project's database with its log, and changes neither", () => {
    const script = writeScript(
      driver,
      `let db = new Database('app.db')
      db.exec('pragma journal_mode = wal; create table if not exists t (n); insert into t values (1)')
      if (!process.argv[2]) process.kill(process.pid, 'SIGKILL')
      db.close()
      log(value(new Database('app.db'), 'select count(*) from t'))`,
    )
    expect(() => runPlain(script)).toThrow()
    const cwd = dirname(script)
    const readFiles = () => ['app.db', 'app.db-wal'].map((name) => readFileSync(join(cwd, name)))
    const before = readFiles()
    expect(runSimulated(script, { cwd, args: ['simulated'] })).toEqual(['2'])
    expect(readFiles()).toEqual(before)
  })

  it('retains only the latest runs', () => {
    const script = writeScript(
      driver,
      `globalThis.select = new Database('app.db', { verbose() {} }).prepare('select 1')
      select.get()`,
    )
    const code = `const { scenario, Simulation } = require('lightcone')
      const nodes = { app: require('lightcone/host').program(process.argv[1]) }
      const runs = Array.from({ length: 20 }, (_, seed) => {
        const simulation = new Simulation(scenario({ title: 't', nodes, until: 9 }), { seed })
        simulation.run()
        return new WeakRef(simulation.hosts[0])
      })
      setTimeout(() => {
        gc()
        fs.writeSync(1, String(runs.filter((run) => run.deref()).length))
      })`
    const args = ['--expose-gc', '-e', code, script]
    const result = spawnSync(process.execPath, args, { encoding: 'utf8' })
    expect(result.stdout, result.stderr).toBe('8')
  })

  it.each(['process.exit()', "process.kill(process.pid, 'SIGKILL')"])(
    'has few scratch files at a time, and none after %s',
    async (ending) => {
      const temporary = createFolder()
      const script = writeScript(
        driver,
        `new Database('app.db').prepare('values (1), (2)').iterate().next()`,
      )
      const code = `const { scenario, simulate } = require('lightcone')
        const nodes = { app: require('lightcone/host').program(process.argv[1]) }
        for (let seed = 1; seed <= 20; seed++) simulate(scenario({ title: 't', nodes, until: 9 }), { seed })
        const files = fs.readdirSync(os.tmpdir(), { recursive: true })
        fs.writeSync(1, String(files.filter((name) => name.endsWith('main')).length))
        ${ending}`
      const env = { ...process.env, TMPDIR: temporary }
      const result = spawnSync(process.execPath, ['-e', code, script], { env, encoding: 'utf8' })
      expect(result.stdout, result.stderr).toBe('8')
      await expect.poll(() => readdirSync(temporary), { timeout: 60_000 }).toEqual([])
    },
  )
})
