using Contracts;
using FedActors.Core;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Storage.Opening;
using Npgsql;

namespace FedActors.Storage.Tests.Postgres;

public sealed class PostgresBlobsTests : BlobStoreContract, IDisposable
{
    private readonly PostgresGround _ground = new();

    private protected override IBlobStore Blobs => _ground.First.Blobs;

    public void Dispose() => _ground.Dispose();

    [Fact]
    public void Damaged_chunk_is_found_when_another_seed_fetches_it()
    {
        byte[] bytes = Bytes(1000);
        Blobs.Put(Sha256Digest.Of(bytes), stream => stream.Write(bytes));
        _ground.Schema.Execute("update blob_chunks set bytes = set_byte(bytes, 7, 99)");

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => Another().Find(Sha256Digest.Of(bytes)));

        Assert.False(_ground.First.IsWhole(Sha256Digest.Of(bytes)));
        Assert.Contains($"blob {Sha256Digest.Of(bytes).Short}: the stored bytes are damaged", error.Message);
    }

    [Fact]
    public void Large_blob_is_stored_by_short_statements_since_the_server_ends_long_ones()
    {
        _ground.Schema.Execute("""
            create table written (at timestamptz);
            create function note() returns trigger language plpgsql as 'begin insert into written values (statement_timestamp()); return null; end';
            create trigger note after insert on blob_chunks for each statement execute function note()
            """);
        byte[] bytes = Bytes(5 << 19);
        Blobs.Put(Sha256Digest.Of(bytes), stream => stream.Write(bytes));

        using NpgsqlConnection connection = _ground.Schema.Connect();
        using var count = new NpgsqlCommand("select count(distinct at) from written", connection);
        Assert.Equal(3L, count.ExecuteScalar());
    }

    [Fact]
    public void Large_blob_is_committed_in_batches_and_is_invisible_until_the_last()
    {
        _ground.Schema.Execute("""
            create function refuse() returns trigger language plpgsql as 'begin raise exception ''cut''; end';
            create trigger refuse before insert on blob_chunks for each row when (new.number = 4) execute function refuse()
            """);
        byte[] bytes = Bytes(9 << 19);
        var digest = Sha256Digest.Of(bytes);
        Assert.NotNull(Record.Exception(() => Blobs.Put(digest, stream => stream.Write(bytes))));

        using (NpgsqlConnection connection = _ground.Schema.Connect())
        {
            using var count = new NpgsqlCommand("select count(*) from blob_chunks", connection);
            Assert.InRange((long)count.ExecuteScalar()!, 1, 4);
        }

        Assert.False(_ground.First.HasBlob(digest));
        Assert.Empty(_ground.First.ListBlobs());
        Assert.Null(Another().Find(digest));

        _ground.Schema.Execute("drop trigger refuse on blob_chunks");
        Blobs.Put(digest, stream => stream.Write(bytes));
        Assert.True(_ground.First.IsWhole(digest));
    }

    [Fact]
    public void Abandoned_upload_is_deleted_by_a_later_one()
    {
        _ground.Schema.Execute("insert into blobs values (sha256('left'), -1, now() - interval '2 hours')");
        _ground.Schema.Execute("insert into blobs values (sha256('under way'), -1, now())");
        byte[] bytes = Bytes(3 << 19);

        Blobs.Put(Sha256Digest.Of(bytes), stream => stream.Write(bytes));

        using NpgsqlConnection connection = _ground.Schema.Connect();
        using var kept =
            new NpgsqlCommand("select bool_and(digest = sha256('under way')) from blobs where length < 0", connection);
        Assert.Equal(true, kept.ExecuteScalar());
    }

    [Fact]
    public void Torn_copy_in_the_cache_is_fetched_again()
    {
        using var cache = new TemporaryDirectory();
        byte[] bytes = Bytes(1000);
        using (FederationStore store = StoreFactory.Open(_ground.Address, new StoreOptions { CacheDirectory = cache.Path }))
        {
            store.Blobs.Put(Sha256Digest.Of(bytes), stream => stream.Write(bytes));
            File.WriteAllBytes(store.Blobs.Find(Sha256Digest.Of(bytes))!, bytes[..300]);
        }

        using FederationStore again = StoreFactory.Open(_ground.Address, new StoreOptions { CacheDirectory = cache.Path });

        Assert.Equal(bytes, File.ReadAllBytes(again.Blobs.Find(Sha256Digest.Of(bytes))!));
    }

    [Fact]
    public void Only_the_blobs_used_last_stay_in_the_cache()
    {
        using var cache = new TemporaryDirectory();
        using FederationStore store = StoreFactory.Open(_ground.Address, new StoreOptions { CacheDirectory = cache.Path, CachedBlobsMax = 2 });
        for (int length = 1; length <= 5; length++)
        {
            store.Blobs.Put(Sha256Digest.Of(Bytes(length)), stream => stream.Write(Bytes(length)));
        }

        Assert.Equal(2, Directory.GetFiles(cache.Path, "*.safetensors").Length);
        Assert.Equal(Bytes(1), File.ReadAllBytes(store.Blobs.Find(Sha256Digest.Of(Bytes(1)))!));
    }

    [Fact]
    public void Two_seeds_do_not_share_a_cache()
    {
        using var cache = new TemporaryDirectory();
        using FederationStore store = StoreFactory.Open(_ground.Address, new StoreOptions { CacheDirectory = cache.Path });

        MalformedInputException error = Assert.Throws<MalformedInputException>(
            () => StoreFactory.Open(_ground.Address, new StoreOptions { CacheDirectory = cache.Path }));

        Assert.EndsWith("another process is using this directory as its blob cache. Give each seed node its own directory.", error.Message);
    }

    private protected override IBlobStore Another() => _ground.Second.Blobs;
}
