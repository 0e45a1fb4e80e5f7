from django.urls import path

from . import views

urlpatterns = [
    path("", views.index),
    path("orders.json", views.orders),
    path("uploads/<name>", views.upload),
]
