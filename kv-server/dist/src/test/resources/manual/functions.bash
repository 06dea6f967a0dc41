# Precedes every script in this directory. DIR/PAGE.sh tests docs/DIR/PAGE.md; see PageScriptsTest.
# In a script, comments that start in the first column with these words are directives:
#   run: TEXT        runs the page's next sh blocks, up to the first that contains TEXT.
#                    The blocks that remain run at the end of the script.
#   expect: TEXT     the output contains these texts, in this order. \n is a line break.
#   reject: TEXT     the output does not contain the text.
#   replace: A => B  replaces text in the page's blocks and in the script.
#   needs: PROGRAMS  skips the test unless these programs are installed.
# Well-known ports, such as the client and peer ports, are replaced with free ones.

export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=127.0.0.1:2379

# await COMMAND...: repeats the command until it succeeds, and ends the script after 90 seconds.
await() {
  local deadline=$((SECONDS + 90))
  until "$@" > await.out 2>&1; do
    if ((SECONDS > deadline)); then
      echo "timed out: $*"
      tail -n 30 await.out ../members.log
      exit 1
    fi
    sleep 0.2
  done
}

# await_ready N...: waits for the members at 127.0.0.N.
await_ready() {
  local number
  for number; do await curl -fsS -m 5 "http://127.0.0.$number:2379/readyz"; done
}

# member N FLAGS...: starts the member nN at 127.0.0.N, with the data directory nN.
member() {
  kv-server --name "n$1" --data-dir "n$1" --initial-advertise-peer-urls "http://127.0.0.$1:2380" \
    --listen-client-urls "http://127.0.0.$1:2379" --listen-peer-urls "http://127.0.0.$1:2380" "${@:2}" &
  process[$1]=$!
}

# crash N...: kills members, and waits until they have exited.
crash() {
  local number
  for number; do
    kill -9 "${process[number]}"
    wait "${process[number]}" 2> /dev/null
  done
}

# single_member FLAGS...: starts a cluster of one member, and waits for it.
single_member() {
  member 1 --initial-cluster n1=http://127.0.0.1:2380 "$@"
  await_ready 1
}

# three_members FLAGS...: starts a cluster of three members, and waits for it.
three_members() {
  local number
  for number in 1 2 3; do
    member $number --initial-cluster n1=http://127.0.0.1:2380,n2=http://127.0.0.2:2380,n3=http://127.0.0.3:2380 "$@"
  done
  await_ready 1 2 3
}
