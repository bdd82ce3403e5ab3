# shellcheck shell=sh
# Prepares for a local cluster: the ten ports ${ports}0 to ${ports}9 are free. This file is sourced.
export no_proxy=localhost
ports=$((500 + $$ % 400))
# shellcheck disable=SC2046
while grep -qsF "$(printf ':%04X \n' $(seq "${ports}0" "${ports}9"))" /proc/net/tcp /proc/net/tcp6; do
  ports=$((ports + 1))
done
