//! The content of the records. It follows from a label, which is a codec or `EXTRA`, and a number.
use std::collections::HashSet;
use std::sync::LazyLock;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rdkafka::consumer::BaseConsumer;
use rdkafka::message::{BorrowedMessage, Header, Headers, Message, OwnedHeaders};

use crate::checks::until;

pub const CODECS: [&str; 5] = ["none", "gzip", "snappy", "lz4", "zstd"];
pub const EXTRA: &str = "extra";

static FIRST_TIMESTAMP: LazyLock<i64> =
    LazyLock::new(|| SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as i64 - 3 * 3_600_000);

pub fn key(number: usize) -> String {
    format!("key-{}", number % 997)
}

pub fn value(label: &str, number: usize) -> String {
    format!("{label}:{number}:{}", "x".repeat(80))
}

pub fn timestamp(label: &str, number: usize) -> i64 {
    let position = CODECS.iter().position(|codec| *codec == label).unwrap_or(CODECS.len());
    *FIRST_TIMESTAMP + (position * 20_000 + number) as i64
}

pub fn headers(label: &str, number: usize) -> OwnedHeaders {
    OwnedHeaders::new().insert(Header { key: "label", value: Some(label) }).insert(Header { key: "i", value: Some(&number.to_string()) })
}

pub fn text(bytes: Option<&[u8]>) -> &str {
    std::str::from_utf8(bytes.unwrap()).unwrap()
}

fn check(message: &BorrowedMessage) {
    let payload = text(message.payload());
    let parts: Vec<&str> = payload.split(':').collect();
    let label = parts[0];
    let number = parts[1].parse().unwrap();
    assert_eq!(value(label, number), payload);
    assert_eq!(key(number), text(message.key()));
    assert_eq!(Some(timestamp(label, number)), message.timestamp().to_millis());
    let headers: Vec<_> = message.headers().expect("headers").iter().map(|header| (header.key, text(header.value))).collect();
    assert_eq!(vec![("label", label), ("i", parts[1])], headers);
}

/// The values of the distinct records that have been read.
#[derive(Default)]
pub struct Seen(pub HashSet<String>);

impl Seen {
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Checks the content of what the member gets, and returns how many records are new.
    pub fn poll(&mut self, member: &BaseConsumer) -> usize {
        let before = self.count();
        let mut timeout = Duration::from_millis(100);
        for _ in 0..2000 {
            let Some(result) = member.poll(timeout) else { break };
            let message = result.unwrap();
            check(&message);
            self.0.insert(text(message.payload()).to_string());
            timeout = Duration::ZERO;
        }
        self.count() - before
    }

    pub fn read_at_least(&mut self, count: usize, member: &BaseConsumer) {
        until(&format!("a member reads {count} records"), || {
            self.poll(member);
            self.count() >= count
        });
    }
}
