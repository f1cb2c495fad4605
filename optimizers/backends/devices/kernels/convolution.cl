// The indices that make a convolution, its inputs' deltas and its weights' gradient products.
// Pictures are stored pixel after pixel, and weights as SIDE × SIDE × SEEN × FILTERS.
//
// An index is a term of the row plus a term of the depth, so that the compiler can move one of them
// out of the product's loop. Divisions are unsigned and by constants.

#define SEEN (CHANNELS / GROUPS)
#define OWN_FILTERS (FILTERS / GROUPS)

// The input that an output pixel, counted through all examples, multiplies by a row of the weights.
FUNCTION i32 window_index(u32 group, u32 pixel, u32 weight_row) {
  const u32 line = pixel / OUT_WIDTH, example = line / OUT_HEIGHT;
  const u32 top = (line - example * OUT_HEIGHT) * STRIDE - PADDING;
  const u32 left = (pixel - line * OUT_WIDTH) * STRIDE - PADDING;
  const u32 down = weight_row / (SIDE * SEEN), in_line = weight_row % (SIDE * SEEN);
  const u32 across = in_line / SEEN;
  const u32 corner = ((example * HEIGHT + top) * WIDTH + left) * CHANNELS + group * SEEN;
  const u32 shift = down * (WIDTH * CHANNELS) + in_line + across * (CHANNELS - SEEN);
  const bool is_inside = (PADDING == 0) | ((top + down < HEIGHT) & (left + across < WIDTH));
  return is_inside ? (i32)(corner + shift) : -1;
}

// On the way back, a row is a cell of CELL × CELL input pixels, and a column is one of its pixels
// and a channel. The depth runs over TAPS × TAPS output pixels and their filters. CELL is 1 or the
// stride: then the taps are neighbours, and none falls between two output pixels.
#define CELLS_ACROSS (WIDTH / CELL)
#define CELLS_DOWN (HEIGHT / CELL)
#define TAPS_APART (STRIDE / CELL)

FUNCTION i32 delta_index(u32 group, u32 cell, u32 k) {
  const u32 line = cell / CELLS_ACROSS, example = line / CELLS_DOWN;
  const u32 bottom = line - example * CELLS_DOWN + REACH, right = cell % CELLS_ACROSS + REACH;
  const u32 tap = k / OWN_FILTERS, up = tap / TAPS, back = tap % TAPS;
  const u32 y = bottom - up, x = right - back;
  const u32 first = example * (OUT_HEIGHT * OUT_WIDTH * FILTERS) + group * OWN_FILTERS;
  const bool is_inside = (y < OUT_HEIGHT * TAPS_APART) & (x < OUT_WIDTH * TAPS_APART) &
                         (y % TAPS_APART == 0) & (x % TAPS_APART == 0);
  const u32 corner = first + (bottom * OUT_WIDTH + right) * FILTERS;
  const u32 at = TAPS_APART == 1 ? corner + (k % OWN_FILTERS - (up * OUT_WIDTH + back) * FILTERS)
                                 : first + k % OWN_FILTERS +
                                       (y / TAPS_APART * OUT_WIDTH + x / TAPS_APART) * FILTERS;
  return is_inside ? (i32)at : -1;
}

FUNCTION i32 tap_weight_index(u32 group, u32 column, u32 k) {
  const u32 pixel = column / SEEN, tap = k / OWN_FILTERS;
  const u32 y = pixel / CELL + PADDING + CELL * (tap / TAPS - REACH);
  const u32 x = pixel % CELL + PADDING + CELL * (tap % TAPS - REACH);
  const u32 row = (y * SIDE + x) * SEEN + column % SEEN;
  const bool is_inside = (CELL == 1) | ((y < SIDE) & (x < SIDE));
  return is_inside ? (i32)(row * FILTERS + group * OWN_FILTERS + k % OWN_FILTERS) : -1;
}

FUNCTION i32 cell_index(u32 group, u32 cell, u32 column) {
  if (CELL == 1) return cell * CHANNELS + group * SEEN + column;
  const u32 pixel = column / SEEN;
  const u32 line = cell / CELLS_ACROSS * CELL + pixel / CELL;
  const u32 x = cell % CELLS_ACROSS * CELL + pixel % CELL;
  return (line * WIDTH + x) * CHANNELS + group * SEEN + column % SEEN;
}

#include "product.cl"
