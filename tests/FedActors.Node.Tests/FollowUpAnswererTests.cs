using Contracts;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Receipts;
using FedActors.Network.Client;
using FedActors.Sites.Exit;
using FedActors.Security.Sums;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>Tests which follow-ups a site answers. A query of one byte asks for histograms.</summary>
public sealed class FollowUpAnswererTests : IAsyncDisposable, IQueryAnswerer, IInbox<ClientInput>
{
    private readonly TemporaryDirectory _state = new();
    private readonly MaskedSites _sites = new();
    private readonly SumRelease _sum = new(SumRelease.AnswerKind, "the answer to a query", needsMasks: false);
    private readonly PeerTransport _transport = new(null!);
    private readonly Queue<Action> _work = new();
    private readonly SemaphoreSlim _uploadEnded = new(0);
    private readonly SiteLog _log;
    private readonly SiteRun _part;
    private readonly ExitSession _exit;
    private readonly FollowUpAnswerer _followUps;
    private string[]? _contents;

    public FollowUpAnswererTests()
    {
        _log = SiteLog.Open(_state["."]);
        _part = _sites.Review(RunDescription.Of(
            ((StudyOptions)TabularSettings.Reader.ReadText("name = trees, run.sites = [a, b, c], model.kind = trees", "run.conf"))
                .ForStudyOf(3)));
        _exit = new SiteExit(_transport, ["https://localhost:1"], _log, NullLogger.Instance, TimeProvider.System)
            .Open(new() { Seeds = [], Software = "" }, new SingleRunGate(_part), _part.Rules, 100, _sum, _ => { });
        _exit.Client = this;
        _exit.FollowUps = _followUps = new(this, new QueryClient(isMasked: false, null, null, _ => null), _exit, _work.Enqueue);
    }

    public async ValueTask DisposeAsync()
    {
        await _exit.DisposeAsync();
        Array.ForEach<IDisposable>([_part, _log, _transport, _sites, _state, _uploadEnded], each => each.Dispose());
    }

    [Fact]
    public void Only_histograms_follow_the_histograms_of_the_newest_task()
    {
        Ask(1);
        Assert.False(IsAnswered(1));
        Upload(1, isHistogram: false);
        Assert.False(IsAnswered(1));

        Ask(2);
        Upload(2);
        Assert.Equal([false, true, false, false], [IsAnswered(1), IsAnswered(2), IsAnswered(3), IsAnswered(2, queryBytes: 2)]);

        Ask(3, ReceiptDemand.Required);
        Assert.False(IsAnswered(2));
        Upload(3);
        Assert.False(IsAnswered(3));
    }

    [Fact]
    public void No_answer_leaves_before_the_log_has_announced_it()
    {
        Ask(1);
        Upload(1);
        Assert.All(Enumerable.Range(0, 250), _ => Assert.True(IsAnswered(1)));
        _log.Dispose();

        Assert.Equal([8, 2000, 8], SiteLog.Read(_state["."]).Select(entry => entry.Bytes));
        Assert.Equal(249, Enumerable.Range(0, 300).Count(_ => IsAnswered(1)));
    }

    [Fact]
    public void An_answer_with_other_contents_is_announced_by_itself()
    {
        _sum.Contents = ["gradients"];
        Ask(1);
        Upload(1);
        _contents = ["histograms"];
        Assert.True(IsAnswered(1));
        _log.Dispose();

        Assert.Equal(["gradients", "histograms"], SiteLog.Read(_state["."]).SelectMany(entry => entry.Contents ?? []));
    }

    [Fact]
    public void A_site_that_has_withdrawn_answers_no_more()
    {
        Ask(1);
        Upload(1);
        Assert.True(IsAnswered(1));

        _part.Setback = RunRefusal.Fault("withdrawn");

        Assert.False(IsAnswered(1));
    }

    [Fact]
    public void A_site_computes_one_follow_up_at_a_time()
    {
        Ask(1);
        Upload(1);
        List<int> lengths = [];
        var query = new FollowUpQuery(KeyOf(1), 1, new byte[1], values => lengths.Add(values.Length));

        Array.ForEach([query, query, query], _followUps.Take);
        Assert.Single(_work)();

        Assert.Equal([0, 0, 8], lengths);
    }

    long[] IQueryAnswerer.Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        (_sum.IsHistogram, _sum.Contents) = (query.Length == 1, _contents);
        return [7];
    }

    TellResult IInbox<ClientInput>.Tell(ClientInput message)
    {
        if (message is ClientInput.UploadFailed)
        {
            _uploadEnded.Release();
        }

        return TellResult.Accepted;
    }

    private static TaskKey KeyOf(int round) => new(new(round), 1, 0);

    private void Ask(int round, ReceiptDemand receipts = ReceiptDemand.Off) => _exit.Tell(new ClientInput.FromAggregator(
        new ClientMessage.TrainTask(KeyOf(round), default, 1, new(), TimeSpan.Zero, Terms: new("trees", 3, 3, null, receipts))
        {
            Query = new(1, 2, IsMasked: true, null),
        }));

    private void Upload(int round, bool isHistogram = true)
    {
        _sum.IsHistogram = isHistogram;
        _exit.Upload(KeyOf(round), QueryWork.UpdateOf([7]), this);

        // The exit's worker logs the answer, and hands it to a link that has no session.
        Assert.True(_uploadEnded.Wait(TimeSpan.FromSeconds(30)));
    }

    private bool IsAnswered(int round, int queryBytes = 1)
    {
        bool? isAnswered = null;
        _followUps.Take(new(KeyOf(round), 1, new byte[queryBytes], values => isAnswered = !values.IsEmpty));
        _work.Dequeue()();
        return Assert.NotNull(isAnswered);
    }
}
