"""What test_objects.py needs: a real or simulated Consul, an example of each kind of object, and runs of the engine."""
