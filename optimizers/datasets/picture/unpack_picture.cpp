#include <png.h>
#include <turbojpeg.h>

#include <memory>

#include "optimizers/datasets/picture/picture.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using unpacked = messages::result<picture, std::string>;
using bytes = std::span<const unsigned char>;

bool too_large(std::uint64_t width, std::uint64_t height) {
  return width == 0 || height == 0 || width > pixels_max / height;
}

failure<std::string> refuse_size(std::uint64_t width, std::uint64_t height) {
  return {std::to_string(width) + " × " + std::to_string(height) + " pixels, at most " +
          std::to_string(pixels_max) + " in all"};
}

unpacked unpack_png(bytes file) {
  png_image image{};
  image.version = PNG_IMAGE_VERSION;
  const std::unique_ptr<png_image, void (*)(png_image*)> release(&image, png_image_free);
  if (png_image_begin_read_from_memory(&image, file.data(), file.size()) == 0) {
    return failure{std::string(image.message)};
  }
  if (too_large(image.width, image.height)) return refuse_size(image.width, image.height);
  // A bit a pixel at least, and deflate packs 1032 bytes into one at most.
  if (std::uint64_t{image.width} * image.height / 8 > file.size() * 1032) {
    return failure{std::string("cut or damaged: too short for its size")};
  }
  image.format = PNG_FORMAT_RGB;
  image.flags |= PNG_IMAGE_FLAG_16BIT_sRGB;  // As other programs read 16 bits without a gamma.
  picture out{image.width, image.height, std::vector<unsigned char>(PNG_IMAGE_SIZE(image))};
  const png_color white{255, 255, 255};
  if (png_image_finish_read(&image, &white, out.pixels.data(), 0, nullptr) == 0) {
    return failure{std::string(image.message)};
  }
  return out;
}

/// Printers' colours, which JPEG files hold as what is left of the light.
void to_rgb(bytes cmyk, std::vector<unsigned char>& rgb) {
  for (std::size_t i = 0; 4 * i < cmyk.size(); ++i) {
    for (std::size_t c = 0; c < 3; ++c) {
      rgb[3 * i + c] = static_cast<unsigned char>(cmyk[4 * i + c] * cmyk[4 * i + 3] / 255);
    }
  }
}

unpacked unpack_jpeg(bytes file) {
  const std::unique_ptr<void, int (*)(tjhandle)> jpeg(tjInitDecompress(), tjDestroy);
  int width = 0;
  int height = 0;
  int sampling = 0;
  int colours = 0;
  const auto size = static_cast<unsigned long>(file.size());
  if (tjDecompressHeader3(jpeg.get(), file.data(), size, &width, &height, &sampling, &colours) !=
      0) {
    return failure{std::string(tjGetErrorStr2(jpeg.get()))};
  }
  const auto w = static_cast<std::size_t>(width);
  const auto h = static_cast<std::size_t>(height);
  if (too_large(w, h)) return refuse_size(w, h);
  const bool printed = colours == TJCS_CMYK || colours == TJCS_YCCK;
  picture out{w, h, std::vector<unsigned char>(w * h * 3)};
  std::vector<unsigned char> cmyk(printed ? w * h * 4 : 0);
  const int done =
      tjDecompress2(jpeg.get(), file.data(), size, printed ? cmyk.data() : out.pixels.data(), width,
                    0, height, printed ? TJPF_CMYK : TJPF_RGB, TJFLAG_LIMITSCANS);
  // Cameras write files with faults that do not show; only what is missing does.
  const std::string why = done == 0 ? "" : tjGetErrorStr2(jpeg.get());
  if (done != 0 && (tjGetErrorCode(jpeg.get()) != TJERR_WARNING ||
                    why.find("Premature end") != std::string::npos)) {
    return failure{why};
  }
  if (printed) to_rgb(cmyk, out.pixels);
  return out;
}

}  // namespace

unpacked decode_picture(bytes file) {
  if (!is_picture(file)) return failure{std::string("neither PNG nor JPEG")};
  return file[0] == 0xFF ? unpack_jpeg(file) : unpack_png(file);
}

void register_pictures(registry& into) {
  into.decode_picture = decode_picture;
}

}  // namespace starling::optimizers
