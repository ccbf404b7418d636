namespace FedActors.Storage.Sqlite;

/// <summary>
/// The blobs of an embedded store. A large blob is stored as a separately flushed file. A small blob is stored as a database
/// row and committed in the same transaction as the record that references it, so a round with a small model needs one flush
/// instead of three.
/// </summary>
/// <remarks>
/// After a crash, a small blob and the record that references it either both survive or are both lost. Only the process that
/// has the store open can write, so no other process can commit a record whose blob was lost.
/// </remarks>
internal sealed class SqliteBlobs(SqliteDatabase database, FileBlobs files, BlobCache copies) : IBlobStore, IDisposable
{
    /// <summary>
    /// Above this size, writing a blob twice (to the write-ahead log and to the database) costs more than flushing a file.
    /// </summary>
    public const int SmallBytesMax = 1 << 16;
    private const string Exists = "select 1 from small_blobs where digest = $1", Bytes = "select bytes from small_blobs where digest = $1";

    public void Put(Sha256Digest digest, Action<Stream> write)
    {
        if (Small(digest, Exists) is not null)
        {
            return;
        }

        files.TryPut(digest, Written, SmallBytesMax, bytes => database.Ahead(
            $"storing blob {digest.Short}",
            session => session.Execute("insert into small_blobs (digest, bytes) values ($1, $2) on conflict do nothing", digest, bytes)));

        bool Written(Stream stream)
        {
            write(stream);
            return true;
        }
    }

    public string? Find(Sha256Digest digest)
    {
        if (Small(digest, Exists) is null)
        {
            return files.Find(digest);
        }

        try
        {
            // The blob may be deleted between the two queries.
            return copies.Fetch(digest, stream =>
            {
                byte[]? bytes = (byte[]?)Small(digest, Bytes);
                stream.Write(bytes);
                return bytes is not null;
            });
        }
        catch (MalformedInputException error)
        {
            throw new MalformedInputException($"blob {digest.Short}", $"the stored bytes are damaged ({error.Message}). Restore the store from a backup.");
        }
    }

    public void Delete(Sha256Digest digest)
    {
        int deleted = database.Ahead($"deleting blob {digest.Short}", session => session.Execute("delete from small_blobs where digest = $1", digest));
        if (deleted > 0)
        {
            copies.Delete(digest);
        }
        else
        {
            files.Delete(digest);
        }
    }

    public IReadOnlyList<Sha256Digest> List() =>
    [
        .. database.Do("listing the blobs", session => session.Rows(row => new Sha256Digest(row.GetFieldValue<byte[]>(0)), "select digest from small_blobs")),
        .. files.List(),
    ];

    public bool Has(Sha256Digest digest) => Small(digest, Exists) is not null || files.Find(digest) is not null;

    public bool IsWhole(Sha256Digest digest) => Small(digest, Bytes) is byte[] bytes ? Sha256Digest.Of(bytes) == digest : files.Verify(digest) is true;

    public void Dispose() => copies.Dispose();

    private object? Small(Sha256Digest digest, string sql) => database.Do($"looking for blob {digest.Short}", session => session.Scalar(sql, digest));
}
