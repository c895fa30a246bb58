import { perProcess } from '../emulated-process.ts'
import { createPorts } from './ports.ts'

export const getPorts = perProcess(createPorts)
