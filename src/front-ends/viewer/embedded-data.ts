import type { LiveScenario } from '../../failures/recording/live-scenario.ts'
import type { Recording } from '../../failures/recording/recording.ts'
import type { ReportOrigin } from '../../failures/recording/report-origin.ts'
import { deserialize } from '../../simulator/data/serialize.ts'

/** The data that an HTML report carries for the viewer. */
export interface EmbeddedData {
  /** The scenario's name, the commands that reproduce the run, and any failure's explanation. */
  readonly origin: ReportOrigin
  readonly recording: Recording
  /** The run of the shrunk failure; `null` if there is none besides `recording`. */
  readonly shrunk: Recording | null
  /** The runnable scenario; `null` if the page does not embed its code. */
  readonly live: LiveScenario | null
}

declare global {
  /** Set by the embedded bundle of the scenario and the engine. */
  var lightconeLive: LiveScenario | undefined
  /** Set when the course site creates the page, which avoids serializing the recording. */
  var lightconeRecording: Recording | undefined
}

/**
 * Reads the data embedded in the HTML file.
 * @throws Error if any of it is missing or corrupt.
 */
export async function readEmbeddedData(): Promise<EmbeddedData> {
  const origin = deserialize(readElementText('lightcone-origin')) as ReportOrigin
  const recording = globalThis.lightconeRecording ?? (await readRecording('lightcone-recording'))
  const shrunk = origin.explained?.plan ? await readRecording('lightcone-shrunk') : null
  return { origin, recording, shrunk, live: globalThis.lightconeLive ?? null }
}

/** Decodes a base64-encoded, gzipped recording. */
async function readRecording(id: string): Promise<Recording> {
  const bytes = Uint8Array.fromBase64(readElementText(id))
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))
  return deserialize(await new Response(stream).text()) as Recording
}

function readElementText(id: string): string {
  const text = document.getElementById(id)?.textContent
  if (!text)
    throw new Error(`Expected the page to carry ${id}, but it is missing; was the file cut off?`)
  return text
}
