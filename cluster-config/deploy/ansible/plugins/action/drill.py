"""The module drill shows its progress as the module restore does."""
from .restore import ActionModule

__all__ = ["ActionModule"]
