// GET /key/value writes, and GET /key reads.
import { createServer } from 'node:http'

const values = new Map()

createServer(({ url }, response) => {
  const [, key, value] = url.split('/')
  if (value) values.set(key, value)
  response.end(JSON.stringify(values.get(key) ?? null))
}).listen(80)
