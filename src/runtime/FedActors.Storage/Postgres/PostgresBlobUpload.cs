namespace FedActors.Storage.Postgres;

/// <summary>
/// Stores a large blob in short transactions, and makes it visible when it is complete. A synchronous replica confirms commits
/// in order, so a renewal of the lease waits for everything written before it. The size of a batch bounds that wait.
/// </summary>
/// <param name="turn">Held for each batch, because the batches of simultaneous uploads would add up.</param>
internal sealed class PostgresBlobUpload(PostgresDatabase database, Lock turn, Sha256Digest digest, FileStream file)
{
    private const int BatchChunksMax = 8;

    // A batch grows only if twice its duration is still a small part of a lease.
    private static readonly TimeSpan QuickBatch = TimeSpan.FromMilliseconds(100);

    private readonly string _doing = $"storing blob {digest.Short}";
    private readonly int _chunks = (int)((file.Length + PostgresBlobs.ChunkBytes - 1) / PostgresBlobs.ChunkBytes);
    private readonly byte[] _buffer = new byte[PostgresBlobs.ChunkBytes];

    public void Run()
    {
        // The chunks are lost if another seed node deletes the same blob meanwhile.
        do
        {
            StoreChunks();
        }
        while (!database.Together(_doing, Complete));
    }

    private void StoreChunks()
    {
        for (int first = 0, size = 1; first < _chunks;)
        {
            using Lock.Scope held = turn.EnterScope();
            long began = TimeProvider.System.GetTimestamp();
            first = database.Together(_doing, session => StoreBatch(session, first, Math.Min(first + size, _chunks)));
            bool isQuick = TimeProvider.System.GetElapsedTime(began) < QuickBatch;
            size = isQuick ? Math.Min(2 * size, BatchChunksMax) : Math.Max(size / 2, 1);
        }
    }

    /// <returns>The number of the next chunk.</returns>
    private int StoreBatch(SqlSession session, int first, int end)
    {
        session.Execute(
            """
            insert into blobs (digest, length, stored_at) values ($1, -1, clock_timestamp())
            on conflict (digest) do update set stored_at = excluded.stored_at
            """,
            digest);
        file.Position = (long)first * PostgresBlobs.ChunkBytes;

        // A statement for each chunk stays within the statement timeout on a slow network.
        for (int number = first; number < end; number++)
        {
            int length = file.ReadAtLeast(_buffer, _buffer.Length, throwOnEndOfStream: false);
            session.Execute("insert into blob_chunks (digest, number, bytes) values ($1, $2, $3) on conflict do nothing",
                digest, number, new ReadOnlyMemory<byte>(_buffer, 0, length));
        }

        return end;
    }

    /// <summary>Also deletes the uploads that stopped seed nodes have left.</summary>
    private bool Complete(SqlSession session)
    {
        session.Execute("delete from blobs where length < 0 and stored_at < clock_timestamp() - interval '1 hour'");
        return session.Execute(
            "update blobs set length = $2 where digest = $1 and (select count(*) from blob_chunks where digest = $1) = $3",
            digest, file.Length, (long)_chunks) > 0;
    }
}
