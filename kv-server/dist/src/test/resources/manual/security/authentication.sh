export XDG_CONFIG_HOME=$PWD/config
single_member
# replace: kvctl user add root => yes secret | kvctl user add root
# replace: kvctl login root => echo secret | kvctl login root
# replace: kvctl user add alice => yes old | kvctl user add alice
# replace: kvctl user passwd => (echo old; echo new; echo new) | kvctl user passwd
# run: role grants
echo old | kvctl login alice
# run: user passwd
kvctl --user alice:new put /orders/1 paid
# expect: Authentication Enabled
# expect: write service 'orders-*'
# expect: Password updated\nOK
# reject: Error:
# reject: Warning:
