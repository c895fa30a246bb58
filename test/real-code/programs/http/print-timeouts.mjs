import { each } from '../cases.mjs'
import { timeoutProbes } from './timeout-probes.mjs'

await each(timeoutProbes)
