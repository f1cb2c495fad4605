// The heap, a map, sorting and formatting of the standard library.
use std::collections::BTreeMap;

#[cfg(with_alloc)]
#[no_mangle]
pub extern "C" fn alloc(size: usize) -> *mut i32 {
    vec![0; size / 4].leak().as_mut_ptr()
}

#[no_mangle]
pub unsafe extern "C" fn run(items: *const i32, count: usize) -> i32 {
    let mut scratch: Vec<u32> = (0..40_000u32).map(|i| i.wrapping_mul(2654435761)).collect();
    scratch.sort();
    let mut seen = BTreeMap::new();
    for item in std::slice::from_raw_parts(items, count) {
        *seen.entry(format!("{}", item % 7)).or_insert(0) += item;
    }
    let digest = |sum: u32, one: u32| sum.wrapping_mul(31).wrapping_add(one);
    (seen.values().map(|&one| one as u32).chain(scratch).fold(0, digest) >> 1) as i32
}
