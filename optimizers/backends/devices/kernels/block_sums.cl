// Sums over groups of `lanes` neighbouring threads, a power of two, in a fixed order. All threads
// of the block must call these; `room` has a number for each.

FUNCTION float sum_of_lanes(float own, u32 lanes, LOCAL float* room) {
  const u32 lane = THREAD_X % lanes;
  room[THREAD_X] = own;
  BARRIER;
  for (u32 apart = lanes / 2; apart > 0; apart /= 2) {
    if (lane < apart) room[THREAD_X] += room[THREAD_X + apart];
    BARRIER;
  }
  const float all = room[THREAD_X - lane];
  BARRIER;
  return all;
}

FUNCTION float largest_of_lanes(float own, u32 lanes, LOCAL float* room) {
  const u32 lane = THREAD_X % lanes;
  room[THREAD_X] = own;
  BARRIER;
  for (u32 apart = lanes / 2; apart > 0; apart /= 2) {
    if (lane < apart) room[THREAD_X] = fmax(room[THREAD_X], room[THREAD_X + apart]);
    BARRIER;
  }
  const float all = room[THREAD_X - lane];
  BARRIER;
  return all;
}
