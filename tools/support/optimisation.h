// An unoptimised build searches many times slower, and nothing else would show that.
#pragma once

namespace tools::internal {

// Set by the binding of a user's protocol, which is compiled with the user's options.
inline bool has_unoptimised_protocol = false;

}  // namespace tools::internal

#ifdef __OPTIMIZE__
#define FAULTLINE_IS_OPTIMISED true
#else
#define FAULTLINE_IS_OPTIMISED false
#endif
