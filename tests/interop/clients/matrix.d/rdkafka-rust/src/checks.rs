//! Steps and waits.
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::time::{Duration, Instant};

const PATIENCE: Duration = Duration::from_secs(60);

/// Prints the result of `body`, which fails by a panic. The steps after a failed one may still pass.
pub fn step(name: &str, body: impl FnOnce()) {
    match catch_unwind(AssertUnwindSafe(body)) {
        Ok(()) => println!("PASS {name}"),
        Err(panic) => {
            let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
            println!("FAIL {name} {}", message.unwrap_or("panic").replace('\n', " "));
        }
    }
}

pub fn until(what: &str, mut done: impl FnMut() -> bool) {
    let deadline = Instant::now() + PATIENCE;
    while !done() {
        assert!(Instant::now() < deadline, "not within {PATIENCE:?}: {what}");
        std::thread::sleep(Duration::from_millis(10));
    }
}
