// The options that every command has for its output.
#pragma once

namespace tools {

enum class Color { kAuto, kAlways, kNever };

struct OutputOptions {
  bool json = false;
  bool quiet = false;
  bool verbose = false;
  bool progress = true;
  Color color = Color::kAuto;
};

}  // namespace tools
