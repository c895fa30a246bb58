import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { createScriptProject } from '../../real-code/inline/real-sockets/script-project.ts'

/** Every member is read-only, as by default in Node-API, and overwrites the file `data`. */
const source = `#include <node_api.h>
  #include <stdio.h>
  static napi_value save(napi_env, napi_callback_info) {
    FILE *file = fopen("data", "w");
    fputs("changed", file);
    fclose(file);
    return nullptr;
  }
  static napi_value construct(napi_env, napi_callback_info) { return nullptr; }
  static napi_value define(napi_env env) {
    napi_property_descriptor members[] = {
      {"put", 0, save}, {"value", 0, 0, save, save}, {"drop", 0, save, 0, 0, 0, napi_static}};
    napi_value type;
    napi_define_class(env, "Store", NAPI_AUTO_LENGTH, construct, 0, 3, members, &type);
    return type;
  }
  static napi_value openHandle(napi_env env, napi_callback_info) {
    napi_value handle;
    napi_new_instance(env, define(env), 0, 0, &handle);
    return handle;
  }
  NAPI_MODULE_INIT() {
    napi_property_descriptor members[] = {
      {"save", 0, save}, {"open", 0, openHandle}, {"Store", 0, 0, 0, 0, define(env)}};
    napi_define_properties(env, exports, 3, members);
    return exports;
  }`

const main = `const { simulated } = require('lightcone/inline')
  const assert = require('node:assert')
  const fs = require('node:fs')
  const { save, open, Store } = require('./store.node')
  class Derived extends Store {}
  const [store, derived, handle] = [new Store(), new Derived(), open()]
  assert(store instanceof Store && derived instanceof Derived && store.constructor === Store)
  const calls = [save, Store.drop, () => store.put(), () => derived.put(), () => handle.put(), () => store.value, () => (store.value = 1)]
  async function check() {
    await assert.rejects(simulated({ seed: 1 }, () => new Store()), /addons: \\['store.node'\\]/)
    for (const call of calls) {
      fs.writeFileSync('data', 'real')
      await assert.rejects(simulated({ seed: 1 }, () => call()), /native addon/, String(call))
      assert.equal(fs.readFileSync('data', 'utf8'), 'real')
      await simulated({ seed: 1, addons: ['store.node'] }, () => void call())
      assert.equal(fs.readFileSync('data', 'utf8'), 'changed')
    }
  }
  check().then(() => console.log('checked'))`

it("a node reaches no file through an addon's read-only members", { tags: 'linux' }, async () => {
  const { project, runNode } = createScriptProject({ 'store.cc': source, 'main.cjs': main })
  const headers = join(process.execPath, '../../include/node')
  const flags = ['-shared', '-fPIC', '-w', `-I${headers}`, '-o', 'store.node']
  execFileSync('g++', [...flags, 'store.cc'], { cwd: project.folder })
  expect(await runNode('main.cjs')).toEqual({ code: 0, stdout: 'checked\n', stderr: '' })
})
