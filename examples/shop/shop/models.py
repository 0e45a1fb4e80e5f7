from django.db import models


class Order(models.Model):
    item = models.CharField(max_length=200)
    attachment = models.FileField(blank=True)
    # The version of the worker that has confirmed the order.
    confirmed_by = models.IntegerField(null=True)
