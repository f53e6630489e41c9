"""Where a run starts: in Ansible, or without it."""
