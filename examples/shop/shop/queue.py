"""The ids of the orders that wait for the worker."""

from django.conf import settings
from redis import Redis

redis = Redis.from_url(settings.REDIS_URL, socket_timeout=5)


def push(order_id):
    redis.rpush("orders", order_id)


def pop():
    """Returns None if no order arrives within a second."""
    entry = redis.blpop("orders", timeout=1)
    return entry and int(entry[1])
