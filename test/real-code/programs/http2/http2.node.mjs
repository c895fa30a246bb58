import { each } from '../cases.mjs'
import { probes } from './probes.mjs'

await each(probes)
