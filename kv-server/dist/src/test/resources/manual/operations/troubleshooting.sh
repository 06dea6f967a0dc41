# needs: openssl
single_member
openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=n1 -keyout n1.key -out n1.crt 2> /dev/null
kvctl service register orders 127.0.0.1:8080 --id orders-1
kvctl service drain orders orders-1 --yes
# run: service checks
# expect: leader
# expect: notAfter=
# expect: orders-1
kvctl defrag --cluster
# expect: Finished defragmenting
curl -s http://127.0.0.1:2379/cluster/v1/slow-calls
# expect: "calls":
