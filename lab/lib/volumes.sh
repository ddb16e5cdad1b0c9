# shellcheck shell=bash
# Block storage (Cinder). A cloud has it if `lab/lab up` ran with LAB_VOLUMES=yes once, until `lab/lab down --wipe`.

# Not in lab.env, because an edit of that file makes the kept databases worthless.
: "${LAB_VOLUMES:=auto}"
VOLUMES=$LAB_SHARED/nova/cinder:        # the volumes' files; all hosts share this folder
VOLUME_PACKAGES=(python3-cinder cinder-common cryptsetup-bin)

has_volumes() { [ "$LAB_VOLUMES" = yes ] || [ -d "$VOLUMES" ]; }

lay_volumes() {
    mkdir -p "$VOLUMES/volumes" "$LAB_SHARED/python"
    place "$LAB_HOME/host/volumes/shared_files.py" "$LAB_SHARED/python/shared_files.py"
    launcher cinder-api cinder.cmd.api
    launcher cinder-scheduler cinder.cmd.scheduler
    launcher cinder-volume cinder.cmd.volume
}

# Not part of the kept databases, so that a cloud without volumes needs neither the packages nor the time.
start_volumes() {
    sql <<<"create database if not exists cinder character set utf8; grant all on cinder.* to lab@'%';"
    in_host controller mkdir -p /var/lib/cinder/tmp
    in_host controller cinder-manage db sync
    start_stage controller volumes
    wait_for 180 "port 8776" port_open "$CONTROLLER_IP" 8776
    cloud volumes
}
