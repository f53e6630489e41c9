"""What status, restart, exec, recover, restore and destroy do besides the phases of a deployment."""
