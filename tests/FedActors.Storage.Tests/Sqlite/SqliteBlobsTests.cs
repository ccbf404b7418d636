using Contracts;
using FedActors.Core;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Storage.Sqlite;

namespace FedActors.Storage.Tests.Sqlite;

public sealed class SqliteBlobsTests : BlobStoreContract, IDisposable
{
    private readonly SqliteGround _ground = new();

    private protected override IBlobStore Blobs => _ground.Store.Blobs;

    public void Dispose() => _ground.Dispose();

    [Theory]
    [InlineData(SqliteBlobs.SmallBytesMax, 0)]
    [InlineData(SqliteBlobs.SmallBytesMax + 1, 1)]
    public void Small_blob_is_a_row_and_a_large_one_a_file_and_both_outlive_the_process(int length, int files)
    {
        byte[] bytes = Bytes(length);
        Blobs.Put(Sha256Digest.Of(bytes), stream =>
        {
            stream.Write(bytes.AsSpan(0, 100));
            stream.Write(bytes.AsSpan(100));
        });

        _ground.Reopen();

        Assert.Equal(files, Directory.GetFiles(_ground["blobs"]).Length);
        Assert.Equal([Sha256Digest.Of(bytes)], _ground.Store.ListBlobs());
        Assert.Equal(bytes, File.ReadAllBytes(Blobs.Find(Sha256Digest.Of(bytes))!));
        Assert.True(_ground.Store.IsWhole(Sha256Digest.Of(bytes)));
        foreach (string file in Directory.GetFiles(_ground["blobs"]))
        {
            File.WriteAllBytes(file, bytes[1..]);
        }

        Assert.Equal(files == 0, _ground.Store.IsWhole(Sha256Digest.Of(bytes)));
    }

    [Fact]
    public void Torn_copy_of_a_small_blob_is_made_again()
    {
        byte[] bytes = Bytes(1000);
        Blobs.Put(Sha256Digest.Of(bytes), stream => stream.Write(bytes));
        File.WriteAllBytes(Blobs.Find(Sha256Digest.Of(bytes))!, bytes[..10]);

        _ground.Reopen();

        Assert.Equal(bytes, File.ReadAllBytes(Blobs.Find(Sha256Digest.Of(bytes))!));
    }

    [Fact]
    public void Small_blob_becomes_durable_in_the_transaction_of_what_is_written_next()
    {
        Sha256Digest digest = Put(1000);
        using FederationStore reader = _ground.Open(new StoreOptions { ReadOnly = true });

        Assert.NotNull(Blobs.Find(digest));
        Assert.Empty(reader.ListBlobs());

        _ground.Store.Lease.Claim(SomeSeeds.Claim(SomeSeeds.A));

        Assert.Equal([digest], reader.ListBlobs());
    }

    [Fact]
    public void What_was_written_ahead_survives_the_failure_of_what_was_to_take_it_along()
    {
        using var directory = new TemporaryDirectory();
        using var database = new SqliteDatabase(directory["x.db"], "sqlite:x", readOnly: false, TimeProvider.System);
        database.Do("checking references", session => session.Scalar("pragma foreign_keys = on"));
        database.Together("making tables", session => session.Execute("""
            create table t (x integer primary key) strict;
            create table u (x integer not null references t (x) deferrable initially deferred) strict;
            """));
        Add(1);

        Assert.Throws<InvalidOperationException>(() => database.Together<int>("failing", _ => throw new InvalidOperationException()));
        Assert.Throws<InvalidOperationException>(() => database.Ahead("failing", session => session.Execute("insert into t values (2)") == 1 ? throw new InvalidOperationException() : 0));
        Assert.Equal([1L], Numbers(database));

        Add(3);
        Assert.Throws<MalformedInputException>(() => database.Together("writing what is there", session => session.Execute("insert into t values (3)")));
        Assert.Throws<MalformedInputException>(() => database.Together("failing at the end", session => session.Execute("insert into u values (5)")));
        database.Together("writing", session => session.Execute("insert into t values (4)"));

        using var reader = new SqliteDatabase(directory["x.db"], "sqlite:x", readOnly: true, TimeProvider.System);
        Assert.Equal([1L, 3L, 4L], Numbers(reader));

        void Add(int number) => database.Ahead("adding", session => session.Execute("insert into t values ($1)", number));
        static List<long> Numbers(SqliteDatabase from) => from.Do("reading", session => session.Rows(row => row.GetInt64(0), "select x from t order by x"));
    }

    private protected override IBlobStore Another() => Blobs;

    private Sha256Digest Put(int length)
    {
        byte[] bytes = Bytes(length);
        Blobs.Put(Sha256Digest.Of(bytes), stream => stream.Write(bytes));
        return Sha256Digest.Of(bytes);
    }
}
