"""All kinds of objects. Each may depend on earlier ones, so they are written in this order, and deleted in reverse."""

from .acl import AclObjects
from .auth_methods import AuthMethods
from .autopilot import AutopilotSettings
from .entries import ConfigEntries
from .keys import Keys
from .kind import ObjectKind
from .peerings import Peerings
from .queries import PreparedQueries
from .services import ExternalServices

OBJECT_KINDS: tuple[ObjectKind, ...] = (
    AclObjects(),
    AuthMethods(),
    ConfigEntries(),
    AutopilotSettings(),
    Keys(),
    PreparedQueries(),
    ExternalServices(),
    Peerings(),
)
