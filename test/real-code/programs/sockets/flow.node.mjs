import { each } from '../cases.mjs'
import { flowProbes } from './flow-probes.mjs'

await each(flowProbes)
