FROM python
WORKDIR /app
