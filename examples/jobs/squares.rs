// Rust: how many different items are perfect squares.
use std::collections::BTreeSet;

#[no_mangle]
pub unsafe extern "C" fn run(items: *const i32, count: usize) -> i32 {
    let different: BTreeSet<&i32> = std::slice::from_raw_parts(items, count).iter().collect();
    different.into_iter().filter(|&&item| f64::from(item).sqrt().fract() == 0.0).count() as i32
}
