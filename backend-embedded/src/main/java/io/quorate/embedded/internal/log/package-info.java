/**
 * The durable storage of a member: its history, its promises and its snapshots.
 *
 * <p>Begin with {@link io.quorate.embedded.internal.log.MemberStorage}. It has no threads and reads no clock. The
 * member calls it, and turns the results into completion events of the protocol:
 *
 * <pre>{@code
 * log.append(newRecords);                          // in memory and in the page cache
 * LogPoint durable = log.sync();                   // one write and one fsync for all of them
 * acknowledge(durable);                            // never log.end()
 * }</pre>
 *
 * <p>{@code TransactionLog} keeps the records in segments, {@code MetaStore} the promises, and {@code log.snapshot} the
 * snapshots, all on a disk from {@code log.disk}. At a start, {@code Examination} reads the files, and {@code Recovery}
 * completes what a crash interrupted. An operator repairs damage with {@code LogTool} and {@code Salvage}.
 *
 * <h2>The files</h2>
 *
 * <p>A data directory is flat. All numbers are big-endian; every CRC is CRC-32C. A <em>sector</em> is 512 bytes.
 *
 * <table>
 * <caption>Files of a data directory</caption>
 * <tr><th>name</th><th>content</th></tr>
 * <tr><td>{@code lock}</td><td>locked while a process uses the directory; contains the id of that process</td></tr>
 * <tr><td>{@code meta-a}, {@code meta-b}</td><td>the two slots of the meta value</td></tr>
 * <tr><td>{@code seg-N}</td><td>a segment of the log; N is the index of its first record, 16 hexadecimal digits</td></tr>
 * <tr><td>{@code snap-N}</td><td>the state after record N</td></tr>
 * <tr><td>{@code *.tmp}, {@code new-*}</td><td>unfinished; the next start deletes them</td></tr>
 * <tr><td>{@code aside-I-*}</td><td>files of incarnation I that were set aside; a member never reads them</td></tr>
 * <tr><td>{@code replacement-*}</td><td>marks a replacement of all live files, and its current step</td></tr>
 * </table>
 *
 * <p>Each file begins with a sector that has a magic number, the version of its format, and a checksum in its last four
 * bytes. These three keep their positions in every version, so that an older release can distinguish a newer file from
 * a damaged one. The version of the meta slots is the format of the whole directory, which the ensemble can raise. A
 * member refuses versions below 6 like newer ones, and changes nothing.
 *
 * <h3>Segment</h3>
 *
 * <p>One header sector, consecutive records from byte 512 on, and zeros up to the end of the file.
 *
 * <pre>
 *   header    0  8  magic "QRATELOG"        record    0  4  length of fields and body (33 + body)
 *             8  4  version, 6                        4  4  CRC of salt, fields and body
 *            12  4  0                                 8  4  number of its sectors that are all zeros
 *            16 16  cluster id                       12  4  CRC of salt and bytes 0 to 11
 *            32  8  node id                          16  8  epoch
 *            40  8  incarnation                      24  8  index
 *            48  8  index of the first record        32  8  chain hash before this record
 *            56  8  chain hash before it             40  8  index durable when this was written
 *            64  8  epoch of the record before it    48  1  type: 1 NEWLEADER, 2 TXN, 3 ADMISSION, 4 MEMBERS
 *           508  4  CRC of bytes 0 to 507            49  .  body, then zeros to a multiple of 16
 * </pre>
 *
 * <p>The salt is the segment's incarnation and first index, 8 bytes each. The <em>number of zero sectors</em> counts
 * the sectors after the first one in which the record has only zeros. The chain hash is
 * {@link io.quorate.embedded.internal.zab.LogRecord#hash}. Before index 1 it is 0.
 *
 * <h3>Meta slot</h3>
 *
 * <p>One sector.
 *
 * <pre>
 *     0  8  magic "QRATMETA"              72  8  hash of the member list
 *     8  4  version, 6                    80  8  accepted epoch
 *    12  4  0                             88  1  1 if the accepted leader is known
 *    16  8  sequence number               89 16  its node id and incarnation
 *    24 16  cluster id                   105  1  1 if bootstrapped
 *    40  8  node id                      106  1  standing: 0 voter, 1 amnesiac, 2 salvaged
 *    48  8  incarnation                  107  8  durable mark
 *    56  8  number of starts             115  1  unfinished change: 0 none, 1 truncation, 2 installation
 *    64  8  version of the member list   116  8  its index
 *                                        508  4  CRC of bytes 0 to 507
 * </pre>
 *
 * <h3>Snapshot</h3>
 *
 * <pre>
 *   header    0  8  magic "QRATSNAP"        blocks    0  4  length, 1 to 65536
 *             8  4  version, 6                        4  4  CRC of block number (8 bytes) and data
 *            12  4  0                                 8  .  data
 *            16 16  cluster id              trailer   0  4  -1
 *            32  8  node id                           4  4  CRC of number of blocks and bytes 8 to 47
 *            40  8  incarnation                       8  8  bytes of data in all
 *            48  8  last index                       16 32  SHA-256 of header sector and data
 *            56  8  last epoch
 *            64  8  chain hash after it
 *            72  8  state digest
 *           508  4  CRC of bytes 0 to 507
 * </pre>
 *
 * <h2>Why no acknowledged record is lost</h2>
 *
 * <p>The proof has three assumptions. A disk writes a sector completely or not at all. A completed fsync of a file
 * makes its content durable, and an fsync of a directory its names. A power failure keeps or loses every other change,
 * in any order. The proof does not assume that the medium keeps its content.
 *
 * <ol>
 *   <li><b>An acknowledged record is on disk.</b> Segments grow by zeros, which are forced together with the file's
 *       size before records overwrite them. So one fsync of the data is sufficient for a batch. A segment is complete
 *       and durable before the next one is created, and a new one gets its name only when its header and zeros are
 *       durable. So only the last segment can have a torn write, and only after the last completed fsync.
 *   <li><b>Recovery distinguishes a torn write from damage.</b> An interrupted batch lacks whole sectors, which still
 *       contain the preallocated zeros. A record with a wrong checksum is torn only under two conditions. First, it has
 *       more zero sectors than when it was written; its prefix has that number, a checksum of its own, and lies in one
 *       sector. Second, no valid later record says that this one was durable when it was written. Later records of the
 *       same interrupted batch do not say so, and therefore recovery removes a torn batch, whichever part of it
 *       survived. Everything else is damage: a changed byte, zeros before durable records, or a log that ends before a
 *       mark in a snapshot, a later segment or the meta value. This member alone cannot detect one case: a medium that
 *       returned whole sectors of the very last batch to zeros.
 *   <li><b>Changes of several files are announced.</b> Truncations and installations of received snapshots begin and
 *       end with a note in the meta value. Recovery makes an announcement durable and completes the change. A
 *       truncation writes zeros, forces the file, deletes the later segments, and forces the directory, in this order.
 *       Purging needs no announcement: it deletes the oldest segment first, and forces the directory after each one.
 *   <li><b>A promise is never revoked.</b> The storage writes and forces each meta value in one slot, and then in the
 *       other. The update returns when both slots have it. After a crash, there is the old or the new value. If one
 *       slot is damaged later, the other one is just as new.
 *   <li><b>A failed fsync is final.</b> The storage then refuses all calls, because the system may have dropped the
 *       pages and marked them as clean (Rebello et al., ATC 2020). Recovery writes the last batch, the zeros after it
 *       and the meta value again before it relies on them, since the page cache may show data that the disk lacks.
 *   <li><b>Damaged data is never served.</b> The storage checks each record that it reads against both checksums, its
 *       index and the chain hash of the previous one. A damaged member of a cluster sets all its files aside. It
 *       returns with a new incarnation, and without a vote until it has copied everything. A single member refuses to
 *       start.
 * </ol>
 *
 * <p>Tests omit one step of this proof at a time. The method of distinguishing a crash from corruption follows
 * Alagappan et al., <cite>Protocol-Aware Recovery for Consensus-Based Storage</cite> (FAST 2018).
 */
@NullMarked
package io.quorate.embedded.internal.log;

import org.jspecify.annotations.NullMarked;
