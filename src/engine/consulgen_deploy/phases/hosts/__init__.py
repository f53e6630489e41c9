"""Changes, rolls back and removes hosts, through install.sh."""
