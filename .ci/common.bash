# What the scripts in this directory share. It changes to the root of the checkout.
# shellcheck disable=SC2034
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit

# Tools and earlier releases. They are outside the checkout, because "clean" should not delete them.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/fairlead
PATH=$PATH:/usr/sbin:$cache/bin

maven() { ./mvnw -B -ntp "$@"; }

# Prints the feature level and the commit of each release, oldest first.
releases() { grep -v '^#' .ci/releases.txt; }

# Copies the sources, with uncommitted changes and without the history.
copy_sources() { # DIRECTORY
  mkdir -p "$1"
  git ls-files -z --cached --others --exclude-standard | tar c --null -T - --ignore-failed-read | tar x -C "$1"
}

# Makes later builds use $repository, which shares the user's downloads, but has none of Fairlead's artifacts.
use_repository_without_fairlead() {
  local shared=$HOME/.m2/repository group link
  repository=$cache/repository-$(cksum <<<"$PWD ${stage:-}" | cut -d ' ' -f 1)
  mkdir -p "$repository/io" "$shared/.locks"
  find "$repository" -maxdepth 2 -type l -delete
  for group in "$shared"/{*,io/*,.locks}; do
    link=$repository/${group#"$shared"/}
    if [ -e "$group" ] && [ ! -e "$link" ] && [ "$link" != "$repository/io/fairlead" ]; then ln -s "$group" "$link"; fi
  done
  rm -rf "$repository/io/fairlead"
  export MAVEN_OPTS="-Dmaven.repo.local=$repository ${MAVEN_OPTS:-}"
}
