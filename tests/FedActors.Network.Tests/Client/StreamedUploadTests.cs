using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests masked uploads that begin before their digest is known.</summary>
public sealed class StreamedUploadTests : IAsyncLifetime
{
    private const int Words = 500_001, Half = Words / 2;

    private static readonly ModelShape Shape = ModelShape.Flat(Words - 1);
    private static readonly ClientId Node = new(0);
    private static readonly float[] Masked = [.. Enumerable.Range(1, Words).Select(word => (float)word)];
    private static readonly UpdateNote Note = new(Sha256Digest.Of(Masked), 1, 1, null, null, null);

    private readonly LinkBench _bench = new() { Shape = Shape };
    private readonly GrowingUpdate _growing = new() { Words = new float[Words] };
    private SeedFixture _seed = null!;
    private FaultyProxy _proxy = null!;
    private NodeLink _link = null!;
    private TaskKey _key;

    public async ValueTask InitializeAsync()
    {
        _seed = await SeedFixture.Start(shape: Shape, isMasked: true);
        _proxy = new FaultyProxy(_seed.Address.Port);
        _link = _bench.LinkOf(new SiteCredentials(_seed.Federation.Load("hospital-a")), $"https://localhost:{_proxy.Port}");
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        _key = _seed.Ask();
    }

    public async ValueTask DisposeAsync()
    {
        await _bench.DisposeAsync();
        await _proxy.DisposeAsync();
        await _seed.DisposeAsync();
    }

    [Fact]
    public async Task Only_masked_words_leave_and_the_early_offer_counts_when_the_last_has_arrived()
    {
        Assert.True(_link.Streams);
        _link.BeginUpload(_key, _growing, _bench.Inbox);
        await GrowAsync(Half);
        await GrowAsync(Words);
        _link.OfferEarly(new AggregatorMessage.UpdateReady(_key, Note));
        Assert.IsType<AggregatorMessage.TaskAccepted>(await NextAfterAsync(new AggregatorMessage.TaskAccepted(_key)));
        Assert.Null(_seed.Spool.Find(Node, Note.Body));

        await FinishAsync();

        Assert.Equal(new AggregatorMessage.UpdateReady(_key, Note), (await _seed.Aggregator.Next<RunInput.FromClient>()).Message);
        _link.Send(new AggregatorMessage.UpdateReady(_key, Note));
        Assert.IsType<AggregatorMessage.TaskAccepted>(await NextAfterAsync(new AggregatorMessage.TaskAccepted(_key)));
    }

    [Fact]
    public async Task A_cut_upload_resumes_under_its_digest()
    {
        _link.BeginUpload(_key, _growing, _bench.Inbox);
        await GrowAsync(Half);
        _proxy.CutAll();
        await _bench.Inbox.NextAsync<ClientInput.Connected>();

        await FinishAsync();

        Assert.InRange(_proxy.BytesUp, 4 * Words, 5 * Words);
    }

    [Fact]
    public async Task An_upload_after_a_cancelled_beginning_is_complete()
    {
        _link.BeginUpload(_key, _growing, _bench.Inbox);
        await GrowAsync(Half);
        _link.Cancel(_key);
        await FinishAsync();
    }

    [Fact]
    public async Task The_rest_of_an_earlier_attempt_is_not_continued()
    {
        var earlier = new GrowingUpdate { Words = new float[Words] };
        earlier.Masked.Raise(Half);
        _link.BeginUpload(_key, earlier, _bench.Inbox);
        await ArrivedAsync(Half);
        _link.Cancel(_key);

        _link.BeginUpload(_key = _seed.Ask(attempt: 2), _growing, _bench.Inbox);
        await FinishAsync();
    }

    [Theory]
    [InlineData(4 * Words, 0, Reasons.TooLarge)]
    [InlineData(Words / 5, 0, Reasons.BadTensors)]
    [InlineData(Words / 3, 4, Reasons.Truncated)]
    public async Task A_narrow_update_of_an_impossible_length_is_not_kept(int words, int missing, string reason)
    {
        _seed.Sessions.Lead(_seed.Terms with { IsAdaptive = true });
        var image = SafetensorsImage.OfRing(words);
        var start = new byte[1000];
        image.CopyTo(new float[words], 0, start);
        using HttpClient http = _seed.Http();
        using var body = new ByteArrayContent(start) { Headers = { ContentRange = new(0, 999, image.Length - missing) } };

        using HttpResponseMessage answer =
            await http.PutAsync(WirePaths.Update(_seed.Ask(), default), body, TestContext.Current.CancellationToken);

        Assert.Equal((reason, 0), ((await answer.Problem()).Reason, _seed.Spool.Count));
    }

    [Fact]
    public async Task An_unmasked_update_needs_its_digest()
    {
        await using SeedFixture plain = await SeedFixture.Start(shape: Shape);
        using HttpClient http = plain.Http();
        using HttpResponseMessage answer =
            await http.PutUpdate(plain.Ask(), default, SafetensorsWriter.ToArray(new ModelVector(Shape)));
        Assert.Equal(Reasons.DigestMismatch, (await answer.Problem()).Reason);
    }

    private void Grow(int words)
    {
        Masked.AsSpan(0, words).CopyTo(_growing.Words);
        _growing.Masked.Raise(words);
    }

    private Task GrowAsync(int words)
    {
        Grow(words);
        return ArrivedAsync(words);
    }

    private async Task ArrivedAsync(int words) => await TlsTests.Eventually(
        () => Task.FromResult(_seed.Spool.Peek(Node, default)?.Received ?? 0), bytes => bytes > (4 * words) - (1 << 17));

    /// <summary>The seed node finds the digest only if no word was sent before it was masked.</summary>
    private async Task FinishAsync()
    {
        Grow(Words);
        _link.Upload(_key, new LocalUpdate.Ready(_growing.Words, Note) { IsHidden = true }, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
        Assert.NotNull(_seed.Spool.Find(Node, Note.Body));
    }

    private async Task<AggregatorMessage> NextAfterAsync(AggregatorMessage sent)
    {
        _link.Send(sent);
        return (await _seed.Aggregator.Next<RunInput.FromClient>()).Message;
    }
}
