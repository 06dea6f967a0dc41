single_member
# run: quota remove
# expect: orders: instances 0 of 500, documents 0 of 200, bytes 0 of 50 MiB
# expect: Quota of namespace orders removed.
# expect: keys=10000 bytes=50MiB
# reject: Error
