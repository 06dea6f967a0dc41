# needs: openssl curl etcdctl
unset ETCDCTL_ENDPOINTS
# run: kv-server
await curl -fsS --cacert ca.crt --cert root.crt --key root.key https://127.0.0.1:2379/readyz
# run: endpoint health
# expect: is healthy
curl -sS --cacert ca.crt --cert root.crt --key root.key https://127.0.0.1:2379/health
# expect: "health":"true"
etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.crt --cert root.crt --key root.key endpoint health
# expect: is healthy
curl -s --cacert ca.crt https://127.0.0.1:2379/health || echo "refused without a certificate"
# expect: refused without a certificate
