"""Repeats an SSH login that a busy server or bastion has dropped, as sshd does beyond its MaxStartups."""

import random
import re
from collections.abc import Callable

from ..model.clock import Clock
from .machines import STARTED, Outcome

# What ssh prints if the connection ends before the login. After it, ssh says "Connection to HOST closed".
DROPPED_LOGIN = re.compile(r"_exchange_identification|Connection closed by \S+ port")
MAX_ATTEMPTS = 6
# Behind a bastion, a host that is off gives the same error, but only after seconds. This limits their sum.
MAX_FAILING_SECONDS = 5


def retry_dropped_login(connect: Callable[[], Outcome], error_type: type[Exception], clock: Clock) -> Outcome:
    """Returns what `connect` returns, or raises its last error. It never repeats a command that has started."""
    failing_seconds = 0.0
    for attempt in range(1, MAX_ATTEMPTS):
        start = clock.seconds()
        try:
            return connect()
        except error_type as error:
            failing_seconds += clock.seconds() - start
            is_host_off = attempt > 1 and failing_seconds > MAX_FAILING_SECONDS
            if is_host_off or not is_dropped_login(str(error)):
                raise
        clock.sleep(attempt * random.uniform(0.3, 1))  # Otherwise, the dropped logins would collide again.
    return connect()


def is_dropped_login(error: str) -> bool:
    return STARTED not in error and DROPPED_LOGIN.search(error) is not None
