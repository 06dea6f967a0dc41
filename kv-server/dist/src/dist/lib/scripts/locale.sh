# Selects a UTF-8 locale if none is set or the one that is set is not installed. Sourced by the other scripts. Java would
# otherwise decode arguments, environment variables and file names as ASCII.
case $(locale charmap 2>&1 || true) in
  '' | *' '* | ANSI_X3.4-1968 | *ASCII) # Error messages contain spaces.
    LC_ALL=$(locale -a 2>/dev/null | grep -iE '^(C|en_US)\.utf-?8$' | head -n 1 || true)
    export LC_ALL="${LC_ALL:-C.UTF-8}"
    ;;
esac
