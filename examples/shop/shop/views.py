from django.forms import modelform_factory
from django.http import FileResponse, JsonResponse
from django.shortcuts import get_object_or_404, redirect, render

from . import VERSION, queue
from .models import Order

OrderForm = modelform_factory(Order, fields=["item", "attachment"])


def index(request):
    form = OrderForm(request.POST, request.FILES) if request.method == "POST" else OrderForm()
    if form.is_valid():
        queue.push(form.save().id)
        return redirect("/")
    orders = Order.objects.order_by("-id")[:10]
    context = {"form": form, "orders": orders, "version": VERSION}
    return render(request, "index.html", context, status=400 if form.errors else 200)


def orders(request):
    return JsonResponse({"version": VERSION, "orders": list(Order.objects.values())})


def upload(request, name):
    return FileResponse(get_object_or_404(Order, attachment=name).attachment, as_attachment=True)
