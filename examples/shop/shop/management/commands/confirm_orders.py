import signal
import threading

from django import db
from django.core.management.base import BaseCommand
from redis import RedisError

from shop import VERSION, queue
from shop.models import Order


class Command(BaseCommand):
    help = "Confirms the orders in the queue until it is stopped."

    def handle(self, *args, **options):
        stopped = threading.Event()
        signal.signal(signal.SIGTERM, lambda *_: stopped.set())
        order_id = None
        while not stopped.is_set():
            try:
                order_id = order_id or queue.pop()
                if order_id:
                    Order.objects.filter(id=order_id).update(confirmed_by=VERSION)
                order_id = None
            except (db.OperationalError, db.InterfaceError, RedisError) as error:
                self.stderr.write(f"Trying again in a second: {error}")
                db.connection.close()
                stopped.wait(1)
