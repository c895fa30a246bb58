import http from 'node:http'
import { runProbes } from './connect-probes.mjs'

http.createServer(async (_, response) => response.end(JSON.stringify(await runProbes()))).listen(80)
