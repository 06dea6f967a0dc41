# needs: openssl
export XDG_CONFIG_HOME=$PWD/config
(umask 077; openssl rand -hex 32 > encrypt.keys)
echo secret > password
single_member --encrypt-key-file encrypt.keys --initial-root-password-file password
kvctl login root < password
# replace: kvctl user add alice => yes secret | kvctl user add alice
# run: openssl rand
kvctl login alice < password
value=$(echo hidden | kvctl config encrypt a.yml -n orders)
for namespace in orders billing; do
  curl -s -o /dev/null -u root:secret -X PUT "127.0.0.1:2379/config/v1/documents/a.yml?namespace=$namespace" -d "key: '$value'"
  curl -s -u root:secret "127.0.0.1:2379/spring/a/default/$namespace"
done
# run: token revoke
KVCTL_TOKEN=$(kvctl token create leaked --role orders) kvctl token revoke --self
kvctl login root < password
# expect: Role orders-admins may administer namespace orders
# expect: Quota of namespace orders updated
# expect: "key":"hidden"
# expect: "invalid.key"
# expect: orders-prod, orders
# expect: Token laptop revoked\nToken revoked
# expect: Role legacy may write
# reject: Error:
