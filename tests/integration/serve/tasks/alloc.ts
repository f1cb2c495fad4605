export function alloc(size: i32): usize {
  return heap.alloc(size);
}
