// The host `server` has all data, and the others forward their requests to it. With DROPS, they
// never answer their second request.
import { createServer } from 'node:http'

const { HOSTNAME, DROPS } = process.env
const values = new Map()
const routes = {
  put: (key, value) => values.set(key, value).size,
  get: (key) => values.get(key) ?? null,
  keys: () => [...values.keys()],
}
let requestCount = 0

createServer(async ({ url }, response) => {
  if (DROPS && ++requestCount === 2) return
  const [, route, ...args] = url.split('/')
  if (HOSTNAME === 'server') return response.end(JSON.stringify(routes[route](...args)))
  try {
    response.end(await (await fetch(`http://server${url}`)).text())
  } catch {
    response.destroy()
  }
}).listen(80)
