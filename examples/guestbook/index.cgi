#!/bin/sh
# Lists the guests. A POST request first adds the name in its body.

# Sends one command to Redis, and prints the reply. Fails if Redis does not answer, or answers with an error.
redis() {
  reply=$(printf 'AUTH %s\r\n%s\r\nQUIT\r\n' "$(cat /run/secrets/db_password)" "$*" | nc -w 2 "$DB_HOST" 6379 | tr -d '\r')
  [ -n "$reply" ] && ! echo "$reply" | grep -q '^-' && echo "$reply"
}

if [ "$REQUEST_METHOD" = POST ]; then
  name=$(head -c "${CONTENT_LENGTH:-0}" | tr -cd 'A-Za-z')
  redis RPUSH guests "$name" >/dev/null
fi

if guests=$(redis LRANGE guests 0 -1); then
  printf 'Content-Type: text/plain\r\n\r\n%s\n' "$TITLE"
  echo "$guests" | sed -n 's/^[A-Za-z]/- &/p'
else
  echo "no answer from the database at $DB_HOST" >&2
  printf 'Status: 503 Service Unavailable\r\nContent-Type: text/plain\r\n\r\nno answer from the database\n'
fi
