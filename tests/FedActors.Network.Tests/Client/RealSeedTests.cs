using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Tests.Server;
using FedActors.Network.Tests.Wire;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests node links against the real seed node server.</summary>
public sealed class RealSeedTests : IAsyncDisposable
{
    private static readonly ModelShape Shape = ModelShape.Of(("z.weight", [500, 1000]), ("a.bias", [1000]));

    private readonly LinkBench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData(ValueCode.Float32)]
    [InlineData(ValueCode.Float16)]
    [InlineData(ValueCode.Int8)]
    public async Task A_task_a_model_and_an_update_make_the_journey_over_a_line_that_is_cut(ValueCode values)
    {
        var local = new LocalTraining { Compression = new UpdateCompression { Values = values } };
        await using SeedFixture seed = await StartAsync(local.Compression);
        await using var proxy = new FaultyProxy(seed.Address.Port);
        _bench.Shape = Shape;
        NodeLink link = _bench.LinkOf(Credentials(seed, "hospital-a"), $"https://localhost:{proxy.Port}");
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        ModelVector model = new(Shape, [.. Enumerable.Range(0, Shape.Dimension).Select(i => i % 1024 * 0.5f)]);
        Sha256Digest digest = Put(seed, model);

        TaskKey key = seed.Ask();
        Assert.Equal(key, ((ClientMessage.TrainTask)(await _bench.Inbox.NextAsync<ClientInput.FromAggregator>()).Message).Key);
        (proxy.CutDownAfter, proxy.CutsLeft) = (700_000, 2);
        link.Fetch(key, digest, _bench.Inbox);
        Assert.True((await _bench.Inbox.NextAsync<ClientInput.Fetched>()).Model.Values.SequenceEqual(model.Values));

        proxy.CutAll();
        await _bench.NextAsync<LinkEvent.Lost>();
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        (proxy.CutDownAfter, proxy.CutUpAfter, proxy.CutsLeft) = (null, 600_000, 2);
        float[] trained = model.Values.ToArray();
        Assert.Null(UpdateCompressor.Apply(
            new TrainingTask(1, key.Round, new ClientId(0), local), UpdateParts.Model(trained.Length), trained, new VolatileMemory(), out CodedUpdate? coded));
        var update = new LocalUpdate.Ready(trained, new UpdateNote(Sha256Digest.Of(trained), 1, 1, null, null, null)) { Coded = coded, Travels = local.Compression.PlainValues };
        link.Upload(key, update, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
        Assert.NotNull(seed.Spool.Find(new ClientId(0), update.Note.Body));
    }

    [Fact]
    public async Task An_upload_cut_within_a_TLS_record_is_no_failure_of_the_seed()
    {
        await using SeedFixture seed = await StartAsync();
        await using var proxy = new FaultyProxy(seed.Address.Port) { CutsQuietly = true };
        _bench.Shape = Shape;
        NodeLink link = _bench.LinkOf(Credentials(seed, "hospital-a"), $"https://localhost:{proxy.Port}");
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        TaskKey key = seed.Ask();
        (proxy.CutUpAfter, proxy.CutsLeft) = (600_000, 2);
        float[] trained = new float[Shape.Dimension];
        link.Upload(key, new LocalUpdate.Ready(trained, new UpdateNote(Sha256Digest.Of(trained), 1, 1, null, null, null)), _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Uploaded>();
        Assert.Equal(0, proxy.CutsLeft);
        Assert.DoesNotContain(seed.Log.Lines, line => line.Contains("Failed at", StringComparison.Ordinal) || line.Contains(Reasons.InternalError, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Who_has_the_model_before_fetches_the_step_and_the_whole_model_where_it_leads_elsewhere(bool isRight)
    {
        await using SeedFixture seed = await StartAsync();
        _bench.Shape = Shape;
        NodeLink link = _bench.LinkOf(Credentials(seed, "hospital-a"), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        ModelVector first = new(Shape, [.. Enumerable.Range(0, Shape.Dimension).Select(i => i % 7 * 0.5f)]);
        ModelVector next = new(Shape, [.. first.Values.ToArray().Select((value, i) => value + (i % 5 * 0.01f))]), still = first.Copy();
        CodedUpdate step = ModelStep.Round(ModelStep.Int8, first, next, 1, new RoundNumber(1), out _)!;
        CodedUpdate wrong = ModelStep.Round(ModelStep.Int8, first, still, 1, new RoundNumber(1), out _)!;
        // If the step is valid, the new model is not stored, so the node can get it only by applying the step.
        Sha256Digest before = Put(seed, first), after = isRight ? ModelFile.Digest(next) : Put(seed, next);
        TaskKey key = WireSamples.Key;
        link.Fetch(key, before, _bench.Inbox);
        await _bench.Inbox.NextAsync<ClientInput.Fetched>();
        seed.Sessions.Steps = new StepChain(before, after, isRight ? step : wrong);
        link.Fetch(key with { Slot = 1 }, after, _bench.Inbox);

        Assert.Equal(next.Values.ToArray(), (await _bench.Inbox.NextAsync<ClientInput.Fetched>()).Model.Values.ToArray());
    }

    [Fact]
    public async Task An_update_that_nobody_asked_for_is_refused_in_words()
    {
        await using SeedFixture seed = await StartAsync();
        _bench.Shape = Shape;
        NodeLink link = _bench.LinkOf(Credentials(seed, "hospital-a"), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        float[] values = new float[Shape.Dimension];
        link.Upload(new TaskKey(new RoundNumber(1), 1, 0), new LocalUpdate.Ready(values, new UpdateNote(Sha256Digest.Of(values), 1, 1, null, null, null)), _bench.Inbox);
        string reason = (await _bench.Inbox.NextAsync<ClientInput.UploadFailed>()).Reason;
        Assert.Matches("^(not-selected|future-round|no-round|the update could not be uploaded)", reason);
    }

    [Theory]
    [InlineData("own", "different tensors: own[2x4] where the run has z.weight[500x1000]")]
    [InlineData("encoder.layers.0.self_attention.query_key_value.adapter.down.weight", "adapter.down.weight[2x4] where")]
    [InlineData("üüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüüü", "different tensors: ü")]
    public async Task A_node_with_another_model_leaves_and_both_sides_say_why(string tensor, string said)
    {
        await using SeedFixture seed = await StartAsync();
        _bench.Shape = ModelShape.Of((tensor, [2, 4]));
        _bench.LinkOf(Credentials(seed, "hospital-a"), seed.Address.AbsoluteUri);
        Assert.Equal(Reasons.BadTensors, (await _bench.NextAsync<LinkEvent.GaveUp>()).Refusal.Reason);
        await TlsTests.Eventually(() => Task.FromResult(seed.Log.Lines), lines => lines.Any(line => line.Contains("hospital-a", StringComparison.Ordinal) && line.Contains(said, StringComparison.Ordinal)));
        Assert.Contains(said, Assert.Single(seed.Sessions.Objections).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_newer_process_of_the_site_ends_the_older_ones_link()
    {
        await using SeedFixture seed = await StartAsync();
        NodeLink older = _bench.LinkOf(Credentials(seed, "hospital-a"), seed.Address.AbsoluteUri);
        await _bench.NextAsync<LinkEvent.Connected>();
        _bench.LinkOf(Credentials(seed, "hospital-a"), seed.Address.AbsoluteUri);
        Assert.Equal(Reasons.Superseded, (await _bench.NextAsync<LinkEvent.GaveUp>()).Refusal.Reason);
        await older.Ended.WaitAsync(LinkBench.Patience, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_goodbye_arrives_although_the_seed_is_slow_to_read_and_has_much_to_say()
    {
        await using SeedFixture seed = await StartAsync();
        NodeLink link = _bench.LinkOf(Credentials(seed, "hospital-a"), seed.Address.AbsoluteUri);
        await _bench.Inbox.NextAsync<ClientInput.Connected>();
        seed.Aggregator.OnTell = _ => Thread.Sleep(40);
        for (int message = 1; message <= 5; message++)
        {
            link.Send(new AggregatorMessage.TaskAccepted(new TaskKey(new RoundNumber(message), 1, 0)));
            await Task.Delay(10, TestContext.Current.CancellationToken);
            seed.Sessions.SendToAll(new ClientMessage.RoundCommitted(new RoundNumber(message), Sha256Digest.Of([1]), Sha256Digest.Of([2])));
        }

        link.Send(new AggregatorMessage.Goodbye());
        await link.DisposeAsync();
        while ((await seed.Aggregator.Next<RunInput.FromClient>()).Message is not AggregatorMessage.Goodbye)
        {
            // Skip earlier events.
        }
    }

    [Fact]
    public async Task An_expired_certificate_is_told_in_words_and_the_link_stays_for_a_renewed_one()
    {
        using var yesterday = new TestFederation("hospitals", new SteppedTime(DateTimeOffset.UtcNow.AddDays(-3)));
        yesterday.Node("late", 3, TimeSpan.FromDays(1));
        yesterday.Issue(new IssueOrder { Role = PeerRole.Seed, Name = "seed-1", Hosts = ["localhost", "127.0.0.1"] });
        await using SeedFixture seed = await SeedFixture.Start(federation: yesterday);
        NodeLink link = _bench.LinkOf(new SiteCredentials(SiteKit.Load(yesterday.KitOf("late"))), seed.Address.AbsoluteUri);
        Assert.Equal(Reasons.CertificateExpired, (await _bench.NextAsync<LinkEvent.Refused>()).Refusal.Reason);
        Assert.False(link.Ended.IsCompleted);
    }

    [Fact]
    public async Task A_watching_seed_sees_the_leaders_server_end()
    {
        SeedFixture seed = await StartAsync();
        using var transport = new PeerTransport(Credentials(seed, "seed-1"));
        TaskCompletionSource<Epoch> gone = new();
        TaskCompletionSource held = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var watch = new LeaderWatch(transport, epoch => gone.TrySetResult(epoch)) { Held = () => held.TrySetResult() };
        watch.Follow(seed.Address, new Epoch(3));
        await held.Task.WaitAsync(LinkBench.Patience, TestContext.Current.CancellationToken);
        await seed.DisposeAsync();
        Assert.Equal(new Epoch(3), await gone.Task.WaitAsync(LinkBench.Patience, TestContext.Current.CancellationToken));
    }

    private static Task<SeedFixture> StartAsync(UpdateCompression? compression = null) => SeedFixture.Start(shape: Shape, compression: compression);

    private static SiteCredentials Credentials(SeedFixture seed, string kit) => new(seed.Federation.Load(kit));

    private static Sha256Digest Put(SeedFixture seed, ModelVector model) => seed.Blobs.Add(SafetensorsWriter.ToArray(model));
}
