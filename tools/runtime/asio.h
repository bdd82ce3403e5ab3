// The parts of Asio that the runtime uses. Only its sources include this, so a user's server compiles without Boost.
#pragma once

// clang-format off
#include <utility>  // Boost 1.74 uses std::exchange without it
// clang-format on

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/write.hpp>

namespace tools::runtime {

namespace asio = boost::asio;
using Tcp = asio::ip::tcp;
using Error = boost::system::error_code;

}  // namespace tools::runtime
