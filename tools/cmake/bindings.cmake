# A generated file binds each header that has a kSummary, so adding a protocol means adding only its header. A protocol
# that replicates a state machine defines NodeOf; a standalone protocol defines Node.
file(GLOB HEADERS CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} protocols/*/*.h)
foreach(HEADER ${HEADERS})
  file(STRINGS ${HEADER} SUMMARY REGEX "^inline constexpr std::string_view kSummary")
  if(NOT SUMMARY)
    continue()
  endif()
  list(APPEND PROTOCOL_HEADERS ${HEADER})
  cmake_path(GET HEADER STEM NAME)
  file(STRINGS ${HEADER} NODE_OF REGEX "^struct NodeOf")
  if(NODE_OF)
    set(BINDING "Binding<${NAME}::NodeOf>")
  else()
    set(BINDING "NodeBinding<${NAME}::Node, ${NAME}::Config>")
    if(HEADER MATCHES "/coordination/")
      list(APPEND COORDINATION_BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc)
    else()
      list(APPEND SMALL_BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc)
    endif()
  endif()
  set(BINDING_OF_${NAME} ${BINDING})  # its mutants use the same binding
  set(ELSEWHERE "")
  if(NAME MATCHES "^(virtual_synchrony|zab)$")  # the largest
    set(COLLECTORS "collector::NodeOf<${NAME}::NodeOf<machines::SpanStore>>")
    set(ELSEWHERE "
extern template absl::StatusOr<sim::Report> tools::internal::RunCollectors<${COLLECTORS}>(const tools::Job&);
")
    configure_file(tools/cmake/binding_collectors.cc.in ${PROJECT_BINARY_DIR}/bindings/${NAME}_collectors.cc @ONLY)
    list(APPEND BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}_collectors.cc)
  endif()
  configure_file(tools/cmake/binding.cc.in ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc @ONLY)
  list(APPEND BINDINGS ${PROJECT_BINARY_DIR}/bindings/${NAME}.cc)
endforeach()
