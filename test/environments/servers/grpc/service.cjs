// A service whose messages are JSON, so that it needs no schema.
const serialize = (value) => Buffer.from(JSON.stringify(value))
const method = (name, requestStream, responseStream) => ({
  path: `/probe.Probe/${name}`,
  requestStream,
  responseStream,
  requestSerialize: serialize,
  responseSerialize: serialize,
  requestDeserialize: JSON.parse,
  responseDeserialize: JSON.parse,
})
module.exports = {
  unary: method('Unary', false, false),
  down: method('Down', false, true),
  up: method('Up', true, false),
  both: method('Both', true, true),
}
