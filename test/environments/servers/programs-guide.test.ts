import { it } from 'vitest'
import { extractExamples } from '../../product/docs/examples.ts'
import { readManual } from '../../product/docs/pages.ts'
import { ExampleProject } from './example-project.ts'

const guide = readManual().find(({ path }) => path === 'docs/programs.md')!
const steps = extractExamples(guide, 'cumulative')
const [asWritten, fixed] = [steps[0]!, steps.at(-1)!]

const createProject = () =>
  new ExampleProject({ express: 'test/environments/servers/node_modules/express' })

it('the service of the guide fails as shown, and passes after the fix', () => {
  const failure = guide.blocks.find(({ info }) => info === 'text failure')!.text
  const project = createProject()
  project.check(new Map([['.', { ...asWritten, failure }]]))
  project.check(new Map([['.', fixed]]))
})

const services = {
  Redis: `import express from 'express'
import { Redis } from 'ioredis'

const redis = new Redis(process.env.REDIS_URL).on('error', () => {})
const app = express()
app.post('/orders', express.json(), async ({ body }, response) => {
  await redis.multi().lrem('orders', 0, body.id).rpush('orders', body.id).exec()
  response.sendStatus(201)
})
app.listen(3000)`,
  SQLite: `import { DatabaseSync } from 'node:sqlite'
import express from 'express'

const db = new DatabaseSync('orders.db')
db.exec('create table if not exists orders (id text primary key)')
const app = express()
app.post('/orders', express.json(), ({ body }, response) => {
  db.prepare('insert or ignore into orders values (?)').run(body.id)
  response.sendStatus(201)
})
app.get('/orders', (_request, response) => response.json(db.prepare('select id from orders').all()))
app.listen(3000)`,
}

/** Returns the guide's test, with the lines for PostgreSQL replaced by those under a heading. */
function adaptTest(heading: string): string {
  const start = guide.text.indexOf(`\n## ${heading}\n`)
  const { text } = guide.blocks.find((block) => guide.text.indexOf(block.text) > start)!
  const [declarations, nodes, check] = text.split(/^\/\/ .*\n/m)
  return asWritten.files['orders.sim.test.ts']!.replace(
    /^const db .*\nconst api .*\n/m,
    declarations!,
  )
    .replace(/(^ +sim\.node\(.*\n)+/m, nodes!)
    .replace(/^ +expect\(db\..*\n/m, check!)
}

it.for(Object.entries(services))('the lines for %s test a service on it', ([heading, service]) => {
  const test = adaptTest(heading)
  const files = { ...asWritten.files, 'server.mjs': service, 'orders.sim.test.ts': test }
  createProject().check(new Map([['.', { files }]]))
})
