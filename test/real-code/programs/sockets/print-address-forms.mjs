import { probeAddressForms } from './address-forms.mjs'

for (const outcome of await probeAddressForms('app.sock')) console.log(outcome)
