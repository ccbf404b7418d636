using System.Runtime.InteropServices;
using FedActors.Core.Aggregation;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Regions;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests the transfer of a region's sum to the parent run.</summary>
public sealed class RegionSumTests : IAsyncDisposable
{
    private static readonly ModelShape Short = ModelShape.Of(("w", [4, 3]), ("b", [5])), Long = ModelShape.Of(("w", [300, 100]));
    private static readonly ClientId Region = new(0);

    private readonly LinkBench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_region_sends_the_sum_of_its_centres_bit_by_bit(bool isLong)
    {
        ModelShape shape = isLong ? Long : Short;
        await using SeedFixture seed = await SeedFixture.Start(shape: shape);
        _bench.Shape = shape;
        NodeLink link = _bench.LinkOf(new SiteCredentials(seed.Federation.Load("hospital-a")), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        link.Send(new AggregatorMessage.Hello(100, null) { Region = new RegionSize(2, 60, 100) });
        await seed.Aggregator.Next<RunInput.FromClient>();
        Assert.Equal(2, Assert.Single(seed.Sessions.Sessions).Centres);

        TaskKey key = seed.Ask();
        await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
        float[] sum = Sum(shape);
        var update = new LocalUpdate.Ready(sum, new UpdateNote(Sha256Digest.Of(sum), 100, 1, null, null, null) { Region = new RegionShare(2, 100) });
        link.Upload(key, update, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
        link.Send(new AggregatorMessage.UpdateReady(key, update.Note));
        await seed.Aggregator.Next<RunInput.FromClient>();

        IUpdateSource body = seed.Spool.Find(Region, update.Note.Body)!;
        var read = new float[sum.Length];
        body.Read(0, read);
        Assert.Equal(sum.Length, body.Length);
        Assert.True(MemoryMarshal.AsBytes<float>(sum).SequenceEqual(MemoryMarshal.AsBytes<float>(read)));
    }

    [Fact]
    public async Task Who_has_not_greeted_as_a_region_sends_no_sum()
    {
        await using SeedFixture seed = await SeedFixture.Start(shape: Short);
        using HttpClient http = seed.Http();
        float[] sum = Sum(Short);
        var image = SafetensorsImage.OfSum(sum.Length);
        var file = new byte[image.Length];
        image.CopyTo(sum, 0, file);

        // The sum is longer than a site's update and matches no tensor of the model.
        Assert.Equal(Reasons.BadTensors, (await (await http.PutUpdate(seed.Ask(), Sha256Digest.Of(sum), file)).Problem()).Reason);
        seed.Spool.Greet(Region, isRegion: true);
        await (await http.PutUpdate(seed.Ask(), Sha256Digest.Of(sum), file)).Receipt();
        seed.Spool.Greet(Region, isRegion: false);
        Assert.Equal(Reasons.BadTensors, (await (await http.PutUpdate(seed.Ask(attempt: 2), Sha256Digest.Of(sum[..^2]), file)).Problem()).Reason);
    }

    /// <summary>Returns arbitrary bit patterns, including NaNs.</summary>
    private static float[] Sum(ModelShape shape)
    {
        var sum = new float[RegionBody.LengthFor(shape.Dimension)];
        new Random(3).NextBytes(MemoryMarshal.AsBytes(sum.AsSpan()));
        sum[^1] = BitConverter.Int32BitsToSingle(0x7FA00001);
        return sum;
    }
}
