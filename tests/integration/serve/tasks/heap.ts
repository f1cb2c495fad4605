// AssemblyScript's allocators take all the memory that they see.
const weights = new Int32Array(100).fill(3);

export function run(items: usize, count: i32): i32 {
  const scratch = new Int32Array(600000).fill(1);
  let sum = 0;
  for (let i = 0; i < count; ++i) sum += weights[i % 100] * load<i32>(items + 4 * i);
  for (let i = 0; i < scratch.length; ++i) sum = (sum * 31) % 1000003 + scratch[i];
  return sum;
}
