// Runs a node under client load, without adding its protocol to the catalog.
#pragma once

#include "tools/bind.h"

namespace harness {

// The result is a tools::Protocol::run.
template <class Node, class Config = typename Node::Config>
auto RunOfClients() {
  const tools::internal::BoundProtocol bound{.parameters = tools::internal::DescribeParameters<Config>,
                                             .config = tools::internal::kConfiguration<Node, Config>,
                                             .of_clients = &sim::TypeOfNode<Node>(),
                                             .clients = tools::internal::ClientsOver<Node, Config>};
  return tools::internal::CatalogEntryOf("", "", bound, tools::Origin::kUser).run;
}

}  // namespace harness
