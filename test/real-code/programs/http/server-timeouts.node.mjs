import { each } from '../cases.mjs'
import { serverTimeoutProbes } from './server-timeout-probes.mjs'

await each(serverTimeoutProbes)
