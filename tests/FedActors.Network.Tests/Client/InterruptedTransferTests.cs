using Contracts;
using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Tests.Wire;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests that a transfer resumes where it stopped after a new connection, a new session or a restart.</summary>
public sealed class InterruptedTransferTests : IAsyncDisposable
{
    private const int Cut = 2_000_000;

    private static readonly ModelShape Shape = ModelShape.Of(("z.weight", [900, 1000]), ("a.bias", [1000]));

    private readonly LinkBench _bench = new() { Shape = Shape };

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_download_begun_in_one_session_goes_on_in_the_next()
    {
        StubSeed seed = await _bench.SeedAsync();
        await using FaultyProxy proxy = Proxy(seed);
        NodeLink link = await LinkAsync(proxy);
        (ModelVector model, Sha256Digest digest) = Put(seed);
        var second = new TaskCompletionSource();
        var goesOn = new TaskCompletionSource();
        seed.Giving = async () =>
        {
            if (seed.Downloads.Count == 2)
            {
                second.SetResult();
                await goesOn.Task;
            }
        };
        link.Fetch(WireSamples.Key, digest, _bench.Inbox);
        await second.Task.WaitAsync(LinkBench.Patience, TestContext.Current.CancellationToken);

        // A client cancels and repeats its fetch in each new session.
        link.Cancel(WireSamples.Key);
        link.Fetch(WireSamples.Key, digest, _bench.Inbox);
        Assert.True((await _bench.Inbox.NextAsync<ClientInput.Fetched>()).Model.Values.SequenceEqual(model.Values));
        goesOn.SetResult();
        int[] asked = [.. seed.Downloads];
        Assert.Equal([0, asked[1], asked[1]], asked);
        Assert.InRange(asked[1], Cut / 2, Cut);
    }

    [Fact]
    public async Task A_download_that_is_given_up_is_not_begun_anew()
    {
        StubSeed seed = await _bench.SeedAsync();
        await using FaultyProxy proxy = Proxy(seed);
        NodeLink link = await LinkAsync(proxy);
        (ModelVector model, Sha256Digest digest) = Put(seed);
        await FailAsync(seed, link, digest);
        link.Fetch(WireSamples.Key, digest, _bench.Inbox);
        Assert.True((await _bench.Inbox.NextAsync<ClientInput.Fetched>()).Model.Values.SequenceEqual(model.Values));
        Assert.InRange(seed.Downloads.Last(), Cut / 2, Cut);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_is_started_again_takes_up_what_came_before_unless_it_is_damaged(bool isDamaged)
    {
        StubSeed seed = await _bench.SeedAsync();
        await using FaultyProxy proxy = Proxy(seed);
        using var directory = new TemporaryDirectory();
        _bench.Downloads = directory.Path;
        NodeLink first = await LinkAsync(proxy);
        (ModelVector model, Sha256Digest digest) = Put(seed);
        await FailAsync(seed, first, digest);
        await first.DisposeAsync();
        string kept = Assert.Single(Directory.GetFiles(directory.Path));
        if (isDamaged)
        {
            byte[] bytes = await File.ReadAllBytesAsync(kept, TestContext.Current.CancellationToken);
            bytes[^1] ^= 1;
            await File.WriteAllBytesAsync(kept, bytes, TestContext.Current.CancellationToken);
        }

        NodeLink next = await LinkAsync(proxy);
        proxy.CutsLeft = 0;
        next.Fetch(WireSamples.Key, digest, _bench.Inbox);
        Assert.True((await _bench.Inbox.NextAsync<ClientInput.Fetched>()).Model.Values.SequenceEqual(model.Values));
        int[] asked = [.. seed.Downloads];
        Assert.InRange(asked[1], Cut / 2, Cut);
        Assert.Equal(isDamaged ? [0] : [], asked[2..]);
        Assert.Empty(Directory.GetFiles(directory.Path));
    }

    [Fact]
    public async Task What_was_left_of_another_model_is_cleared_away()
    {
        StubSeed seed = await _bench.SeedAsync();
        using var directory = new TemporaryDirectory();
        _bench.Downloads = directory.Path;
        await File.WriteAllBytesAsync(Path.Combine(directory.Path, $"{WireSamples.Model}.5000000.part"), new byte[100], TestContext.Current.CancellationToken);
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();
        link.Fetch(WireSamples.Key, Put(seed).Digest, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Fetched>();
        Assert.Empty(Directory.GetFiles(directory.Path));
    }

    [Fact]
    public async Task An_upload_begun_in_one_session_asks_in_the_next_how_far_it_is()
    {
        StubSeed seed = await _bench.SeedAsync();
        NodeLink link = _bench.Link(seed.Address);
        await _bench.NextAsync<LinkEvent.Connected>();
        float[] values = Model().Values.ToArray();
        var update = new LocalUpdate.Ready(values, new UpdateNote(Sha256Digest.Of(values), 1, 1, null, null, null));
        string path = WirePaths.Update(WireSamples.Key, update.Note.Body);
        var image = new SafetensorsImage(Shape, ValueCode.Float32);
        var file = new byte[image.Length];
        image.CopyTo(values, 0, file);
        seed.Problems.Enqueue(new Problem(410, Reasons.StaleRound, "not now", Retryable: false));
        link.Upload(WireSamples.Key, update, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.UploadFailed>();

        seed.Updates[path] = new StubSeed.StubUpdate(file.Length);
        seed.Updates[path].Bytes.Write(file.AsSpan(0, Cut));
        seed.Requests.Clear();
        link.Upload(WireSamples.Key, update, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
        Assert.Equal([$"HEAD {path}", $"PUT {path}", $"PUT {path}"], seed.Requests);
        Assert.Equal(file, seed.Updates[path].Bytes.ToArray());
    }

    [Fact]
    public async Task A_letter_cut_on_the_way_goes_on_when_it_is_said_again()
    {
        StubSeed seed = await _bench.SeedAsync();
        await using var proxy = new FaultyProxy(seed.Port) { CutsQuietly = true };
        await LinkAsync(proxy);
        System.Net.WebSockets.WebSocket session = await LinkBench.ReadAsync(seed.Sessions);
        SecAggAsk.Share keys = SecureSamples.Share([.. Enumerable.Range(0, 200)]);
        byte[] letter = AttachmentText.ToLetter(keys);
        var note = new AttachmentNote(Sha256Digest.Of(letter), letter.Length);
        seed.Blobs[note.Digest.ToString()] = letter;
        (proxy.CutDownAfter, proxy.CutsLeft) = (letter.Length - 5_000, 1);

        await StubSeed.SendAsync(session, SecureSamples.FromSeed(keys, note));
        await _bench.NextAsync<LinkEvent.AttachmentMissed>();
        await StubSeed.SendAsync(session, SecureSamples.FromSeed(keys, note));
        ClientInput.FromAggregator heard = await _bench.Inbox.NextAsync<ClientInput.FromAggregator>();
        Assert.Equal(letter, AttachmentText.ToLetter(Assert.IsType<ClientMessage.Secure>(heard.Message).Ask));
        Assert.InRange(seed.Downloads.Last(), 1, letter.Length - 1);
    }

    /// <summary>
    /// Cuts the first download after <see cref="Cut"/> bytes, then rejects every retry as overloaded until the fetch gives up.
    /// </summary>
    private async Task FailAsync(StubSeed seed, NodeLink link, Sha256Digest digest)
    {
        seed.Giving = () =>
        {
            seed.Giving = () => Task.CompletedTask;
            for (int i = 0; i < new TransferOptions().TriesMax - 1; i++)
            {
                seed.Problems.Enqueue(new Problem(429, Reasons.Overloaded, "too much at once", Retryable: true));
            }

            return Task.CompletedTask;
        };
        link.Fetch(WireSamples.Key, digest, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.FetchFailed>();
    }

    private static FaultyProxy Proxy(StubSeed seed) => new(seed.Port) { CutsQuietly = true };

    private async Task<NodeLink> LinkAsync(FaultyProxy proxy)
    {
        proxy.CutDownAfter = null;
        NodeLink link = _bench.Link($"https://localhost:{proxy.Port}");
        await _bench.NextAsync<LinkEvent.Connected>();
        (proxy.CutDownAfter, proxy.CutsLeft) = (Cut, 1);
        return link;
    }

    private static (ModelVector Model, Sha256Digest Digest) Put(StubSeed seed)
    {
        ModelVector model = Model();
        Sha256Digest digest = ModelFile.Digest(model);
        seed.Blobs[digest.ToString()] = SafetensorsWriter.ToArray(model);
        return (model, digest);
    }

    private static ModelVector Model() => new(Shape, [.. Enumerable.Range(0, Shape.Dimension).Select(i => i * 0.37f)]);
}
