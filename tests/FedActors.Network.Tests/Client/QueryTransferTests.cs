using System.Runtime.InteropServices;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Client;

public sealed class QueryTransferTests : IAsyncDisposable
{
    private readonly LinkBench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task Queries_and_answers_of_another_length_in_each_round_arrive_bit_for_bit()
    {
        await using SeedFixture seed = await StartAsync();
        NodeLink link = _bench.LinkOf(new SiteCredentials(seed.Federation.Load("hospital-a")), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();

        // Short queries and answers are sent inline in messages, and long ones in separate requests.
        int round = 0;
        foreach ((int queryBytes, int answerLength) in ((int, int)[])[(10, 1), (200_000, 3), (7, 40_000), (0, 5)])
        {
            byte[] query = RandomBytes(queryBytes);
            (TaskKey key, Sha256Digest digest) = Ask(seed, ++round, query, answerLength);
            await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
            link.Fetch(key, digest, _bench.Inbox);
            Assert.Equal(query, QueryBlob.Unpack((await _bench.Inbox.NextAsync<ClientInput.Fetched>()).Model));

            byte[] answer = RandomBytes(answerLength * sizeof(long));
            float[] values = MemoryMarshal.Cast<byte, float>(answer).ToArray();
            var update = new LocalUpdate.Ready(values, new UpdateNote(Sha256Digest.Of(values), 1, 0, null, null, null));
            link.Upload(key, update, _bench.Inbox);
            await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
            link.Send(new AggregatorMessage.UpdateReady(key, update.Note));
            await seed.Aggregator.Next<RunInput.FromClient>();

            var read = new float[values.Length];
            seed.Spool.Find(new ClientId(0), update.Note.Body)!.Read(0, read);
            Assert.Equal(answer, MemoryMarshal.AsBytes<float>(read).ToArray());
        }
    }

    [Theory]
    [InlineData(40_000, true)]
    [InlineData(540_000, false)]
    public async Task An_answer_of_up_to_four_mebibytes_waits_in_memory_and_cannot_be_read_after_it_is_dropped(
        int length, bool isInMemory)
    {
        await using SeedFixture seed = await StartAsync();
        NodeLink link = _bench.LinkOf(new SiteCredentials(seed.Federation.Load("hospital-a")), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        (TaskKey key, _) = Ask(seed, 1, [1], length);
        await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
        LocalUpdate.Ready update = QueryWork.UpdateOf(new long[length]);
        link.Upload(key, update, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();

        Assert.Equal(isInMemory, seed.Spool.Peek(new ClientId(0), update.Note.Body)!.Place is Network.Server.MemoryPlace);
        var source = seed.Spool.Find(new ClientId(0), update.Note.Body)!;
        seed.Spool.Drop(new ClientId(0), update.Note.Body);
        Assert.ThrowsAny<IOException>(() => source.Read(0, new float[source.Length]));
    }

    [Fact]
    public async Task An_uploaded_answer_reaches_the_aggregator_once_and_without_a_further_message()
    {
        await using SeedFixture seed = await StartAsync();
        NodeLink link = _bench.LinkOf(new SiteCredentials(seed.Federation.Load("hospital-a")), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        (TaskKey key, _) = Ask(seed, 1, [1], answerLength: 40_000);
        await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
        LocalUpdate.Ready update = QueryWork.UpdateOf(new long[40_000]);
        var offer = new AggregatorMessage.UpdateReady(key, update.Note);

        link.Upload(key, update, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
        Assert.Equal(offer, (await seed.Aggregator.Next<RunInput.FromClient>()).Message);

        link.Send(offer);
        link.Send(offer with { Key = key with { Attempt = 9 } });
        Assert.Equal(offer with { Key = key with { Attempt = 9 } }, (await seed.Aggregator.Next<RunInput.FromClient>()).Message);
    }

    [Theory]
    [InlineData(3, Reasons.BadTensors)]
    [InlineData(5, Reasons.BadTensors)]
    [InlineData(1 << 18, Reasons.TooLarge)]
    public async Task An_answer_of_another_length_than_the_task_says_is_refused(int length, string reason)
    {
        await using SeedFixture seed = await StartAsync();
        using HttpClient http = seed.Http();

        // A node does this for a long body. Otherwise the refusal may close the connection while the body is being written.
        http.DefaultRequestHeaders.ExpectContinue = true;
        var values = new float[2 * length];
        var image = SafetensorsImage.OfRing(values.Length);
        var file = new byte[image.Length];
        image.CopyTo(values, 0, file);

        HttpResponseMessage response = await http.PutUpdate(Ask(seed, 1, [], answerLength: 4).Key, Sha256Digest.Of(values), file);

        Assert.Equal(reason, (await response.Problem()).Reason);
    }

    private static async Task<SeedFixture> StartAsync()
    {
        SeedFixture seed = await SeedFixture.Start(leads: false);
        seed.Sessions.Lead(seed.Terms with { AsksQueries = true, Welcome = seed.Terms.Welcome with { Tensors = [] } });
        return seed;
    }

    private static (TaskKey Key, Sha256Digest Query) Ask(SeedFixture seed, int round, byte[] query, int answerLength)
    {
        ModelVector blob = QueryBlob.Pack(query);
        byte[] file = SafetensorsWriter.ToArray(blob);
        (TaskKey key, Sha256Digest digest) = (new TaskKey(new RoundNumber(round), 1, 0), seed.Blobs.Add(file));
        seed.Sessions.Enclose(digest, file);
        seed.Sessions.Send(new ClientId(0), new Incarnation(1),
            new ClientMessage.TrainTask(key, digest, 1, new LocalTraining(), TimeSpan.FromMinutes(1))
            {
                Query = new QueryTask(blob.Dimension, answerLength, IsMasked: false, Keys: null),
            });
        return (key, digest);
    }

    private static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }
}
