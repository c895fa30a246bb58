/** The rules of a snapshot that planted bugs break. */
export const rules = {
  /**
   * Between recording its state and sending the markers a process sends nothing else
   * (Marker-Sending Rule, §3.2).
   */
  beforeMarkers: (_act: () => void): void => {},
  /**
   * Messages that arrive between recording and the marker are part of the channel's state
   * (Marker-Receiving Rule, §3.2).
   */
  recordsChannels: (): boolean => true,
}

export type Rules = typeof rules
