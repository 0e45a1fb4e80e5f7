-- A database of grype with invented advisories, in its schema 6 (grype/db/v6/models.go and blobs.go in its source).
-- `grype db import` adds the tables, columns and indexes that are left out here.
CREATE TABLE `db_metadata` (`build_timestamp` datetime NOT NULL,`model` integer NOT NULL,`revision` integer NOT NULL,`addition` integer NOT NULL);
INSERT INTO db_metadata VALUES ('2026-01-02 03:04:05+00:00', 6, 1, 4);

CREATE TABLE `providers` (`id` text,`date_captured` datetime,PRIMARY KEY (`id`));
INSERT INTO providers VALUES ('debian', '2026-01-02 03:04:05+00:00'), ('github', '2026-01-02 03:04:05+00:00');

CREATE TABLE `operating_systems` (`id` integer PRIMARY KEY AUTOINCREMENT,`name` text,`release_id` text,`major_version` text,`minor_version` text,`label_version` text,`codename` text,`channel` text);
INSERT INTO operating_systems VALUES (1, 'debian', 'debian', '12', '', '', 'bookworm', '');

CREATE TABLE `packages` (`id` integer PRIMARY KEY AUTOINCREMENT,`ecosystem` text,`name` text);
INSERT INTO packages VALUES (1, 'deb', 'glibc'), (2, 'npm', 'left-pad');

CREATE TABLE `vulnerability_handles` (`id` integer PRIMARY KEY AUTOINCREMENT,`name` text NOT NULL,`status` text NOT NULL,`provider_id` text NOT NULL,`blob_id` integer);
INSERT INTO vulnerability_handles VALUES
  (1, 'CVE-2026-0001', 'active', 'debian', 1),
  (2, 'CVE-2026-0002', 'active', 'debian', 2),
  (3, 'GHSA-aaaa-bbbb-cccc', 'active', 'github', 3);

CREATE TABLE `affected_package_handles` (`id` integer PRIMARY KEY AUTOINCREMENT,`vulnerability_id` integer NOT NULL,`operating_system_id` integer,`package_id` integer,`blob_id` integer);
INSERT INTO affected_package_handles VALUES (1, 1, 1, 1, 11), (2, 2, 1, 1, 12), (3, 3, NULL, 2, 13);

CREATE TABLE `blobs` (`id` integer PRIMARY KEY AUTOINCREMENT,`value` text NOT NULL);
INSERT INTO blobs VALUES
  (1, '{"id":"CVE-2026-0001","description":"Overflow in glibc","severities":[{"scheme":"CHMLN","value":"medium","rank":1}]}'),
  (2, '{"id":"CVE-2026-0002","description":"Fixed long ago","severities":[{"scheme":"CHMLN","value":"critical","rank":1}]}'),
  (3, '{"id":"GHSA-aaaa-bbbb-cccc","description":"Pads too much","aliases":["CVE-2026-0003"],"severities":[{"scheme":"CHML","value":"high","rank":1},{"scheme":"CVSS","value":{"vector":"CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:N/I:N/A:H","version":"3.1"},"rank":2}]}'),
  (11, '{"ranges":[{"version":{"type":"dpkg"},"fix":{"state":"not-fixed"}}]}'),
  (12, '{"ranges":[{"version":{"type":"dpkg","constraint":"< 2.30-1"},"fix":{"version":"2.30-1","state":"fixed"}}]}'),
  (13, '{"cves":["CVE-2026-0003"],"ranges":[{"version":{"type":"semver","constraint":"< 1.3.0"},"fix":{"version":"1.3.0","state":"fixed"}}]}');
