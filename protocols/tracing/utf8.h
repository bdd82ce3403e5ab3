// Aliases for the functions of protocols/core/utf8.h.
#pragma once

#include "protocols/core/utf8.h"

namespace tracing::inline shipped {

using core::AppendUtf8;
using core::IsUtf8;
using core::Utf8Length;

}  // namespace tracing::inline shipped
