# shellcheck shell=sh
# Prints how many whole CPUs this process can use: available_cpus CGROUP_ROOT CGROUP. Sourced by member-options.sh.
available_cpus() (
  unset OMP_NUM_THREADS OMP_THREAD_LIMIT # nproc would print these instead.
  cpus=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
  limit_to() { # QUOTA PERIOD
    case ${1:-max} in *[!0-9]*) return 0 ;; esac
    if [ "${2:-0}" -gt 0 ] && [ $(($1 / $2)) -lt "$cpus" ]; then cpus=$(($1 / $2)); fi
  }
  limit_to "$(cat "$1/cpu/cpu.cfs_quota_us" 2>/dev/null)" "$(cat "$1/cpu/cpu.cfs_period_us" 2>/dev/null)"
  group=$2
  while :; do
    if [ -r "$1$group/cpu.max" ]; then
      read -r quota period <"$1$group/cpu.max" || true
      limit_to "$quota" "$period"
    fi
    [ -n "${group%/}" ] || break
    group=${group%/*}
  done
  echo "$cpus"
)
