using FedActors.Core.Aggregation;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Execution;

public sealed class UpdateStoreTests
{
    private static readonly ClientId Client = new(3);
    private static readonly Sha256Digest First = Sha256Digest.Of("first"u8), Second = Sha256Digest.Of("second"u8);

    private readonly UpdateStore _updateStore = new();

    [Fact]
    public void Each_client_has_room_for_two_bodies_and_the_newest_stay()
    {
        for (int i = 0; i < 100; i++)
        {
            _updateStore.Put(Client, Sha256Digest.Of([(byte)i]), [i]);
        }

        Assert.Equal(2, _updateStore.Count);
        Assert.Equal([99f], Assert.IsType<UpdateVector>(_updateStore.Find(Client, Sha256Digest.Of([99]))).Values);
        Assert.Equal([98f], Assert.IsType<UpdateVector>(_updateStore.Find(Client, Sha256Digest.Of([98]))).Values);
        Assert.Null(_updateStore.Find(Client, Sha256Digest.Of([97])));

        // Storing the same update again does not evict another.
        _updateStore.Put(Client, Sha256Digest.Of([99]), [99]);
        Assert.NotNull(_updateStore.Find(Client, Sha256Digest.Of([98])));
    }

    [Fact]
    public void Body_is_found_only_under_its_client_and_digest()
    {
        _updateStore.Put(Client, First, [1]);
        Assert.Null(_updateStore.Find(new ClientId(4), First));
        Assert.Null(_updateStore.Find(Client, Second));
        Assert.Equal([1f], Assert.IsType<UpdateVector>(_updateStore.Find(Client, First)).Values);
    }

    [Fact]
    public void Dropping_a_client_throws_away_whatever_it_put_down()
    {
        _updateStore.Put(Client, First, [1]);
        _updateStore.Put(new ClientId(4), Second, [2]);
        _updateStore.Drop(Client);
        Assert.Null(_updateStore.Find(Client, First));
        Assert.Equal(1, _updateStore.Count);
    }

    [Fact]
    public void Dropping_an_older_body_leaves_the_newer_one()
    {
        _updateStore.Put(Client, First, [1]);
        _updateStore.Put(Client, Second, [2]);
        _updateStore.Drop(Client, First);
        Assert.Equal(1, _updateStore.Count);
        _updateStore.Drop(Client, Second);
        _updateStore.Drop(Client, Second);
        Assert.Equal(0, _updateStore.Count);
    }
}
