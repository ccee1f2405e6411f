---
- name: Prepare
  ansible.builtin.import_tasks: prepare.yml
  any_errors_fatal: true

# From here on, a failure only sets flip_error, so that every server can still restore its files.
- name: Configure
  ansible.builtin.import_tasks: configure.yml
  any_errors_fatal: false

# The loop gives each server an inclusion of its own, and Ansible runs those one after the other.
# So the play needs no `serial`. The throttle keeps the order of the inventory.
- name: Upgrade or restart one server at a time
  throttle: 1
  block:
    - name: Line up the servers that need a restart and hold nothing
      ansible.builtin.include_tasks: restart.yml
      loop: "{{ [inventory_hostname] }}"
      loop_control:
        loop_var: flip_server
      when: flip_needs_restart and not flip_is_owner

    # The owners come last, so that their addresses move to a server that has had its turn.
    - name: Line up the owners that need a restart
      ansible.builtin.include_tasks: restart.yml
      loop: "{{ [inventory_hostname] }}"
      loop_control:
        loop_var: flip_server
      when: flip_needs_restart and flip_is_owner

# A failure here is shown, but must not hide the first one.
- name: Restore the former files
  ansible.builtin.include_tasks:
    file: restore.yml
    apply:
      ignore_errors: true
  when: (flip_backups | length > 0 or flip_may_have_applied) and not flip_may_continue

- name: Remove the copies of the former files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ flip_backups | map(attribute='backup_file') if flip_may_continue else [] }}"

- name: Report the failure
  ansible.builtin.fail:
    msg: "{{ flip_error | trim or 'Stopped because of ' ~ (flip_lost + flip_failed) | join(', ') }}"
  when: not flip_may_continue

- name: Verify
  ansible.builtin.import_tasks: verify.yml
  when: not ansible_check_mode
