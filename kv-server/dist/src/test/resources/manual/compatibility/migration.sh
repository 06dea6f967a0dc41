# replace: old1:8848 => 127.0.0.2:2379
# reject: Error:
member 2 --initial-cluster n2=http://127.0.0.2:2380
single_member
await_ready 2
curl -s http://127.0.0.2:2379/nacos/v1/cs/configs -d 'dataId=orders.yaml&group=DEFAULT_GROUP&content=limit: 5'
# run: --dry-run
# expect: orders.yaml, copy to fairlead
bridge=$!
await curl -fsS http://127.0.0.1:2379/config/v1/documents/orders.yaml
# run: bridge status
# expect: nacos can be switched off
kill $bridge
wait $bridge
echo "exit code $?"
# expect: exit code 0
