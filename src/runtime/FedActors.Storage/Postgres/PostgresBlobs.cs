using System.Data;
using System.Data.Common;

namespace FedActors.Storage.Postgres;

/// <summary>Stores each blob as 1 MiB rows, and caches blobs as local files.</summary>
/// <remarks>A blob that <see cref="PostgresBlobUpload"/> has not completed has a negative length, and does not count.</remarks>
internal sealed class PostgresBlobs(PostgresDatabase database, BlobCache cache) : IBlobStore
{
    public const int ChunkBytes = 1 << 20;

    private readonly Lock _batchTurn = new();

    public void Put(Sha256Digest digest, Action<Stream> write)
    {
        // Check the store instead of the cache, because another seed node may have deleted the blob.
        if (Holds(digest))
        {
            return;
        }

        using FileStream file = cache.Open(digest, write);
        if (file.Length <= ChunkBytes)
        {
            database.Write($"storing blob {digest.Short}", session => StoreSmall(session, digest, file));
            return;
        }

        new PostgresBlobUpload(database, _batchTurn, digest, file).Run();
    }

    /// <exception cref="MalformedInputException">The stored bytes are damaged.</exception>
    public string? Find(Sha256Digest digest)
    {
        try
        {
            return cache.Fetch(digest, stream => Fetch(digest, stream));
        }
        catch (MalformedInputException error)
        {
            throw new MalformedInputException(
                $"{database.Name}: blob {digest.Short}", $"the stored bytes are damaged ({error.Message}). Restore the database "
                    + "from a backup, or delete the blob's row if the run has since committed a later round.");
        }
    }

    public void Delete(Sha256Digest digest)
    {
        database.Write(
            $"deleting blob {digest.Short}", session => session.Execute("delete from blobs where digest = $1", digest));
        cache.Delete(digest);
    }

    /// <summary>
    /// Deletes a blob if the holder still has the lease in the given epoch; the same statement checks the lease. The commit is
    /// asynchronous: if a database crash undoes the deletion, the next leader deletes the blob.
    /// </summary>
    public bool DeleteAs(Sha256Digest digest, SeedIncarnation holder, Epoch epoch)
    {
        bool deleted = database.Ahead($"deleting blob {digest.Short}", session => session.Execute(
            """
            with held as (select 1 from lease where epoch = $2 and holder = $3 for share)
            delete from blobs
            where digest = $1 and exists (select 1 from held) and set_config('synchronous_commit', 'off', true) = 'off'
            """,
            digest, epoch.Value, holder.ToString())) > 0;
        if (deleted)
        {
            cache.Delete(digest);
        }

        return deleted;
    }

    public IReadOnlyList<Sha256Digest> List() => database.Do(
        "listing the blobs",
        session => session.Rows(
            row => new Sha256Digest(row.GetFieldValue<byte[]>(0)), "select digest from blobs where length >= 0"));

    public bool IsWhole(Sha256Digest digest)
    {
        using var hash = SHA256.Create();
        using var hashed = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write);
        if (!Fetch(digest, hashed))
        {
            return false;
        }

        hashed.FlushFinalBlock();
        return new Sha256Digest(hash.Hash) == digest;
    }

    public bool Holds(Sha256Digest digest) => database.Do(
        $"looking for blob {digest.Short}",
        session => session.Scalar("select 1 from blobs where digest = $1 and length >= 0", digest)) is not null;

    /// <summary>A single-chunk blob needs only one statement and no explicit transaction.</summary>
    private static bool StoreSmall(SqlSession session, Sha256Digest digest, FileStream file)
    {
        var bytes = new byte[file.Length];
        file.Position = 0;
        file.ReadExactly(bytes);
        return session.Execute(
            """
            with added as (insert into blobs (digest, length, stored_at) values ($1, $2, clock_timestamp()) on conflict do nothing returning digest)
            insert into blob_chunks (digest, number, bytes) select digest, 0, $3 from added
            """,
            digest, file.Length, bytes) > 0;
    }

    /// <summary>Reads a blob chunk by chunk from one snapshot of the store. Returns false if the blob does not exist.</summary>
    private bool Fetch(Sha256Digest digest, Stream destination)
    {
        bool hasBegun = false;
        return database.Snapshot($"fetching blob {digest.Short}", Read, mayRepeat: () => !hasBegun);

        bool Read(SqlSession session)
        {
            if (session.Scalar("select length from blobs where digest = $1 and length >= 0", digest) is not long length)
            {
                return false;
            }

            for (int number = 0; number * (long)ChunkBytes < length; number++)
            {
                using DbDataReader reader = session.Statement("select bytes from blob_chunks where digest = $1 and number = $2", digest, number)
                    .ExecuteReader(CommandBehavior.SequentialAccess);
                if (reader.Read())
                {
                    hasBegun = true;
                    using Stream chunk = reader.GetStream(0);
                    chunk.CopyTo(destination);
                }
            }

            return true;
        }
    }
}
