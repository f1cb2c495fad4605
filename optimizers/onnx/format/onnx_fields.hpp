#pragma once

#include <cstdint>

/// Field numbers of the messages in onnx.proto, under the names that they have there.
namespace starling::optimizers::onnx_fields {

namespace model {
constexpr std::uint32_t ir_version = 1, producer_name = 2, graph = 7, opset_import = 8,
                        metadata_props = 14, functions = 25;
}
namespace operator_set {
constexpr std::uint32_t domain = 1, version = 2;
}
namespace entry {
constexpr std::uint32_t key = 1, value = 2;
}
namespace graph {
constexpr std::uint32_t node = 1, name = 2, initializer = 5, input = 11, output = 12;
}
namespace node {
constexpr std::uint32_t input = 1, output = 2, name = 3, op_type = 4, attribute = 5, doc_string = 6,
                        domain = 7;
}
namespace function {
constexpr std::uint32_t name = 1, input = 4, output = 5, node = 7, opset_import = 9, domain = 10;
}
namespace attribute {
constexpr std::uint32_t name = 1, f = 2, i = 3, s = 4, t = 5, g = 6, ints = 8, strings = 9,
                        type = 20, ref_attr_name = 21;
}
namespace tensor {
constexpr std::uint32_t dims = 1, data_type = 2, float_data = 4, int32_data = 5, int64_data = 7,
                        name = 8, raw_data = 9, double_data = 10, external_data = 13;
}
/// ValueInfoProto and the messages inside it, from the outermost to the innermost.
namespace value_info {
constexpr std::uint32_t name = 1, type = 2, tensor_type = 1, elem_type = 1, shape = 2, dim = 1,
                        dim_value = 1, dim_param = 2;
}

}  // namespace starling::optimizers::onnx_fields
