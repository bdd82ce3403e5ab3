# The whole tool chain in a container. The list of packages is tools/bootstrap's, not this file's.
#
#   docker build -t faultline . && docker run --rm faultline
#   docker run --rm -v "$PWD:/here" -w /here faultline run my.txtpb
#
# Whole programs also need `docker run --security-opt seccomp=unconfined`, since the default profile refuses to turn
# address randomisation off.
FROM debian:12-slim
COPY . /faultline
RUN /faultline/tools/bootstrap && rm -rf /var/lib/apt/lists/*
RUN /faultline/tools/run --help && cmake --build /faultline/build/release --target faultline-node --parallel 2
# The jobs of `faultline campaign --image` bypass the entry point, and call the program by name.
RUN cmake --install /faultline/build/release --prefix /usr/local
ENTRYPOINT ["/faultline/tools/run"]
