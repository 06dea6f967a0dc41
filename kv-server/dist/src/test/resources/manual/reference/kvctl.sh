# replace: 10.0.0. => 127.0.0.
# reject: Error:
single_member
# run: kvctl lock
# expect: OK\ngreeting\nhello\n
# expect: orders-1
# expect: orders.yml
# expect: SUCCESS\n\nOK\n\ngreeting\ngoodbye\n
# expect: holding the lock nightly/
kvctl bench --total 1000
# expect: median latency
