const Database = require('better-sqlite3')

const [mode, megabytes, commitsPerSecond] = process.argv.slice(2)
const db = new Database('app.db')
db.exec(`pragma journal_mode = ${mode}; create table notes (version, body);
  with ids (id) as (select 1 union all select id + 1 from ids limit ${megabytes} * 1000)
  insert into notes select 0, zeroblob(1000) from ids`)
const update = db.prepare('update notes set version = version + 1 where rowid = ?')
setInterval(() => {
  for (let id = 1; id <= Number(commitsPerSecond); id++) update.run(id)
}, 1_000)
