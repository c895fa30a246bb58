import { ms } from 'lightcone'
import { program } from 'lightcone/host'
import { checkConformance } from 'lightcone/inline'

async function request(host, route, body) {
  const options = { method: 'POST', body: JSON.stringify(body) }
  const response = await fetch(`http://${host}:8000/${route}`, options)
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}

const adapter = {
  program: ({ nodes }) => program('./server.mjs', { env: { SERVERS: nodes.join() } }),
  put: (host, key, value) => request(host, 'put', { key, value }),
  get: async (host, key) => (await request(host, 'get', { key })).value,
}

const tolerates = { hangingRequests: false }
await checkConformance('key-value', adapter, { title: 'my store', timeout: ms(300), tolerates })
