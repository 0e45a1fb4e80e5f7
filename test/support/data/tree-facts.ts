import { execFileSync } from 'node:child_process'

export const runShell = (cwd: string, script: string): string =>
  execFileSync('sh', ['-ec', script], { cwd, encoding: 'latin1' })

/** Fills a directory with every kind of file and attribute that a volume can have. */
export function writeVariedTree(folder: string): void {
  runShell(
    folder,
    `mkdir -p sub/deep empty; echo one > sub/file; ln sub/file second-name; ln -s /etc/hostname outside; echo plain > sub/plain
     echo bytes > "$(printf 'not\\377utf8')"; echo long > sub/$(printf 'n%.0s' $(seq 200)); mkfifo pipe; mknod null c 1 3
     printf start > holes; printf middle | dd of=holes bs=1M seek=5 status=none; truncate -s 20M holes; truncate -s 3M only-hole
     chown -h 70:71 . sub sub/file outside; chmod 4750 sub/file; chmod 700 .
     setfattr -n user.note -v hello sub/file sub .; setfattr -n trusted.overlay.opaque -v y empty
     setfacl -m u:33:r holes; setfacl -d -m u:33:rx sub
     find . -exec touch -h -d '2020-02-02 02:02:02.25' {} +`,
  )
}

/** What a copy has to keep, as other programs see it. ACLs are among the extended attributes. */
export function describeTree(folder: string): string {
  return runShell(
    folder,
    `export LC_ALL=C
     find . -printf '%p %y %m %U:%G %T@ %l\\n' | sort
     find . ! -type d -exec stat -c '%n %h %s %t:%T' {} + | sort
     find . -type f -exec cksum {} + | sort
     find . -type f -size +1M -printf '%p %k\\n' | awk '$2 < 1024 { print "has holes:", $1 }' | sort
     find . -print0 | sort -z | xargs -0 getfattr -h -d -m - -e hex`,
  )
}
