FROM python:3.13-slim
ENV PYTHONUNBUFFERED=1
WORKDIR /app

COPY requirements.txt .
RUN pip install --no-cache-dir --disable-pip-version-check -r requirements.txt
RUN mkdir uploads && chown www-data:www-data uploads

COPY . .
USER www-data
EXPOSE 8000
CMD ["gunicorn", "--preload", "--bind", "0.0.0.0:8000", "--threads", "4", "shop.wsgi"]
