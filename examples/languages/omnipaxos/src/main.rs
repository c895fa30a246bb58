//! Runs omnipaxos as an external node. Reads go through the log.

mod disk;
mod machine;

use disk::{Disk, Request, USES_SNAPSHOTS, Writes};
use machine::Machine;
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig, util::LogEntry};
use serde::Serialize;
use serde_json::{Map, Value, json};
use std::sync::atomic::Ordering;

const TICK_MICROS: [u32; 2] = [140_000, 150_000];

#[derive(Default, Serialize)]
struct Response {
    step: Value,
    protocol: u32,
    send: Vec<Value>,
    timers: Value,
    write: Map<String, Value>,
    output: Vec<Value>,
    state: Value,
}

struct Server {
    paxos: OmniPaxos<Request, Disk>,
    id: u64,
    writes: Writes,
    machine: Machine,
    /// The addresses of the clients that wait for a response from this server.
    waiting: Vec<Value>,
}

fn main() {
    let mut server = None;
    for line in std::io::stdin().lines() {
        let event: Value = serde_json::from_str(&line.unwrap()).unwrap();
        if event["event"] == "boot" {
            server = Some(Server::boot(&event));
        }
        let response = server.as_mut().unwrap().step(&event);
        println!("{}", serde_json::to_string(&response).unwrap());
    }
}

/// Returns the number in a name such as "n3".
fn parse_id(name: &Value) -> u64 {
    name.as_str().unwrap()[1..].parse().unwrap()
}

impl Server {
    fn boot(event: &Value) -> Self {
        USES_SNAPSHOTS.store(event["options"]["snapshots"] == true, Ordering::Relaxed);
        let id = parse_id(&event["self"]);
        let servers = event["servers"].as_array().unwrap();
        let cluster = ClusterConfig {
            configuration_id: 1,
            nodes: servers.iter().map(parse_id).collect(),
            ..Default::default()
        };
        let config = ServerConfig {
            pid: id,
            election_tick_timeout: 1,
            resend_message_tick_timeout: 2,
            buffer_size: 16,
            ..Default::default()
        };
        let writes = Writes::default();
        let disk = Disk {
            values: event["disk"].clone(),
            writes: writes.clone(),
        };
        Server {
            paxos: cluster.build_for_server(config, disk).unwrap(),
            id,
            writes,
            machine: Machine::default(),
            waiting: vec![],
        }
    }

    fn step(&mut self, event: &Value) -> Response {
        let mut response = Response {
            step: event["step"].clone(),
            protocol: 1,
            ..Default::default()
        };
        if event["event"] == "message" {
            self.receive(&event["from"], event["message"].clone());
        } else {
            response.timers = json!({ "tick": TICK_MICROS });
        }
        if event["event"] == "timer" {
            self.paxos.tick();
        }
        self.apply_decided(&mut response);
        self.send_outgoing(&mut response);
        let promise = self.paxos.get_promise();
        response.state = json!({"ballot": promise.n, "leader": format!("n{}", promise.pid)});
        response.write = self.writes.take();
        response
    }

    fn receive(&mut self, from: &Value, mut message: Value) {
        if let Some(layer) = message["layer"].as_str() {
            let kind = message["type"].as_str().unwrap();
            let contents = json!({ kind: message["body"] });
            let envelope = json!({layer: {"from": parse_id(from), "to": self.id, "msg": contents}});
            self.paxos
                .handle_incoming(serde_json::from_value(envelope).unwrap());
        } else {
            message["caller"] = from.clone();
            self.waiting.push(from.clone());
            self.paxos.append(Request(message)).unwrap();
        }
    }

    /// Unwraps the library's two envelopes, so that each kind of message has its own type.
    fn send_outgoing(&mut self, response: &mut Response) {
        let mut messages = vec![];
        self.paxos.take_outgoing_messages(&mut messages);
        for message in messages {
            let encoded = json!(message);
            let (layer, envelope) = split_variant(&encoded);
            let (kind, body) = split_variant(&envelope["msg"]);
            response.send.push(json!({
                "to": format!("n{}", message.get_receiver()),
                "message": {"type": kind, "body": body, "layer": layer},
            }));
        }
    }

    fn apply_decided(&mut self, response: &mut Response) {
        let decided = self.paxos.read_decided_suffix(self.machine.applied);
        for entry in decided.unwrap_or_default() {
            match entry {
                LogEntry::Decided(Request(request)) => self.apply(&request, response),
                LogEntry::Snapshotted(prefix) => {
                    self.restore(prefix.trimmed_idx, &prefix.snapshot.0, response)
                }
                other => panic!("expected a decided entry, got {other:?}"),
            }
        }
    }

    fn apply(&mut self, request: &Value, response: &mut Response) {
        let result = self.machine.apply(request);
        let output = json!({"type": "applied", "index": self.machine.applied, "entry": request});
        response.output.push(output);
        let caller = &request["caller"];
        if self.waiting.contains(caller) {
            self.waiting.retain(|other| other != caller);
            response.send.push(json!({"to": caller, "message": result}));
        }
    }

    fn restore(&mut self, index: usize, requests: &[Request], response: &mut Response) {
        self.machine = Machine::default();
        for Request(request) in requests {
            self.machine.apply(request);
        }
        self.machine.applied = index;
        let output = json!({"type": "restored", "index": index, "state": {"": self.machine.list}});
        response.output.push(output);
    }
}

/// Returns the name and the contents of an encoded enum.
fn split_variant(value: &Value) -> (&String, &Value) {
    value.as_object().unwrap().iter().next().unwrap()
}
