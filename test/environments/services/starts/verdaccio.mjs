import { once } from 'node:events'
import { get } from 'node:http'
import { resolve } from 'node:path'
import { runServer } from 'verdaccio'

const server = await runServer({
  self_path: resolve('config.yaml'),
  configPath: resolve('config.yaml'),
  storage: resolve('storage'),
  log: { type: 'stdout', format: 'json', level: 'error' },
})
await once(server.listen(0, '127.0.0.1'), 'listening')
const [response] = await once(get(`http://127.0.0.1:${server.address().port}/-/ping`), 'response')
process.exit(response.statusCode === 200 ? 0 : 1)
