//! The state machine of lightcone's suite for replicated logs.

use serde_json::{Value, json};
use std::collections::BTreeMap;

/// A list to which clients append, with the latest sequence number of each session.
#[derive(Default)]
pub struct Machine {
    pub applied: usize,
    pub list: Vec<Value>,
    sessions: BTreeMap<String, u64>,
}

impl Machine {
    /// Executes the next decided request, and returns its response.
    pub fn apply(&mut self, request: &Value) -> Value {
        self.applied += 1;
        if request["type"] == "register" {
            return json!({"type": "registered", "session": format!("s{}", self.applied)});
        }
        if request["command"]["f"] == "read" {
            return json!({"type": "result", "output": self.list});
        }
        let sequence = request["sequence"].as_u64().unwrap();
        let latest = self
            .sessions
            .entry(request["session"].to_string())
            .or_default();
        if sequence > *latest {
            *latest = sequence;
            self.list.push(request["command"]["value"].clone());
        }
        json!({"type": "result", "output": null})
    }
}
