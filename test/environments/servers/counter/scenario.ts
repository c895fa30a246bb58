import { always, scenario, seconds } from 'lightcone'
import { postgres } from 'lightcone/databases'
import { program } from 'lightcone/host'

const db = await postgres({ setup: 'create table counter as select 0 as value, 0 as writes' })
const client = program('./client.mjs')

export default scenario({
  title: 'A counter in PostgreSQL',
  nodes: { a: client, b: client, db },
  until: seconds(1),
  holds: [
    always(
      'no update is lost',
      db,
      () => db.query('select from counter where value < writes').length === 0,
    ),
  ],
})
