# replace: kvctl rollback => kvctl rollback --yes
# reject: Error:
single_member
kvctl put /shop/color red
kvctl put /shop/size 10
kvctl put /shop/color blue
kvctl del /shop/size
# run: kvctl import
# expect: changed
# expect: created
# expect: /shop/color\nred\n
# expect: - red\n+ blue\n
# expect: Rolled back 2 keys to revision 3
# expect: /shop/color\nred\n/shop/size\n10\n
# expect: Changed 2 of 2 keys.
cat shop.yaml
# expect: color: red\nsize: '10'\n

document=http://127.0.0.1:2379/config/v1/documents/orders.yml
curl -s -X PUT $document --data-binary 'port: 8080'
curl -s -X DELETE $document
kvctl config rollback orders.yml --yes
echo "restored $(curl -s $document)"
# expect: restored port: 8080
