//! Pairs of nodes pass a ball: `<pairs> <rounds>`. Prints how many messages arrived.
use madsim::{net::Endpoint, runtime::Runtime, time};
use peers::argument;
use std::{net::SocketAddr, time::Duration};

fn main() {
    let (pairs, rounds) = (argument(1), argument(2));
    let runtime = Runtime::new();
    let address = |index: usize| SocketAddr::from(([10, 0, 0, index as u8 + 1], 1));
    let players: Vec<_> = (0..2 * pairs)
        .map(|index| {
            let node = runtime.create_node().ip(address(index).ip()).build();
            node.spawn(async move {
                let socket = Endpoint::bind(address(index)).await.unwrap();
                // Wait until the peer is listening.
                time::sleep(Duration::from_secs(1)).await;
                let mut hits = 0;
                for turn in index..index + 2 * rounds {
                    if turn % 2 == 0 {
                        socket.send_to_raw(address(index ^ 1), 0, Box::new(())).await.unwrap();
                    } else {
                        socket.recv_from_raw(0).await.unwrap();
                        hits += 1;
                    }
                }
                hits
            })
        })
        .collect();
    runtime.block_on(async {
        let mut hits = 0;
        for player in players {
            hits += player.await.unwrap();
        }
        println!("{hits}");
    });
}
