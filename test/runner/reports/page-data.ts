import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import type { Recording } from '../../../src/explore/recording/recording.ts'
import type { ReportOrigin } from '../../../src/explore/recording/report-origin.ts'
import { deserialize } from '../../../src/simulator/data/serialize.ts'
import { catchFailure, runOnce } from '../../inline/run-once.ts'

/** Decodes the page that a failure's message links to. */
export function readLinkedPage(message: string) {
  const html = readFileSync(new URL(/Trace viewer: (\S+)/.exec(message)![1]!), 'utf8')
  const read = (id: string) => new RegExp(`id="lightcone-${id}">([^<]*)`).exec(html)![1]!
  const json = gunzipSync(Buffer.from(read('recording'), 'base64')).toString()
  const { told } = deserialize(read('origin')) as ReportOrigin
  return { html, message, failure: told!, recording: deserialize(json) as Recording }
}

export async function readPageOfTest(...test: Parameters<typeof runOnce>) {
  return readLinkedPage((await catchFailure(runOnce(...test))).message)
}
