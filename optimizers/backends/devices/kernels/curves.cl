// The activations, numbered as `curve` in training/plan/product.hpp.

#define RELU 1
#define TANH 2
#define GELU 3
#define SILU 4

FUNCTION float gelu_tanh(float x) {
  return tanh(0.7978845608f * x * fma(x * x, 0.044715f, 1.0f));
}

FUNCTION float sigmoid(float x) {
  return 1.0f / (1.0f + exp(fmin(fmax(-x, -80.0f), 80.0f)));
}

FUNCTION float activated(i32 curve, float x) {
  if (curve == RELU) return x > 0.0f ? x : 0.0f;
  if (curve == TANH) return tanh(x);
  if (curve == GELU) return fma(0.5f * x, gelu_tanh(x), 0.5f * x);
  if (curve == SILU) return x * sigmoid(x);
  return x;
}

// `delta` times the derivative. `kept`: the output of ReLU and tanh, the input of the others.
FUNCTION float sloped(i32 curve, float kept, float delta) {
  if (curve == RELU) return kept > 0.0f ? delta : 0.0f;
  if (curve == TANH) return delta * fma(-kept, kept, 1.0f);
  if (curve == GELU) {
    const float t = gelu_tanh(kept);
    const float inner = 0.7978845608f * fma(kept * kept, 3 * 0.044715f, 1.0f);
    return delta * (fma(0.5f, t, 0.5f) + 0.5f * kept * inner * fma(-t, t, 1.0f));
  }
  if (curve == SILU) {
    const float s = sigmoid(kept);
    return delta * (s * fma(kept, 1.0f - s, 1.0f));
  }
  return delta;
}
