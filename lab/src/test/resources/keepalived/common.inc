global_defs {
    vrrp_version 3
    script_user root
}
$COMMON= \
    advert_int 0.5 \
    @node1 priority 150 \
    @node2 priority 100
