using System.Text.Json;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Lifecycle;
using FedActors.Daemon.Logging;
using FedActors.Learning.Tables;
using FedActors.Network.Identity;
using FedActors.Reports.Views;
using FedActors.Seed.Runs;
using FedActors.Seed.Tabular.Briefs;
using FedActors.Sites.Terms;

namespace FedActors.Seed.Tests.Tables;

/// <summary>Tests that a node's table description is valid for only one run and one incarnation.</summary>
public sealed class BriefRequestsTests : IDisposable
{
    private static readonly PeerIdentity Anna = new("hospitals", PeerRole.Node, "anna", new ClientId(1), "1"), Ben = new("hospitals", PeerRole.Node, "ben", new ClientId(2), "2");

    private readonly BriefAnnouncer _run = new(TimeProvider.System);
    private readonly StringWriter _lines = new();
    private readonly HostLog _log;
    private readonly BriefRequests _requests;

    public BriefRequestsTests()
    {
        _log = new HostLog(new LogOptions(), _lines, TimeProvider.System);
        _requests = new BriefRequests(_run, () => null, _log, TimeProvider.System);
    }

    public void Dispose()
    {
        _log.Dispose();
        _lines.Dispose();
    }

    [Fact]
    public async Task A_table_is_told_anew_for_each_run()
    {
        _run.Announce(new TableStage.Describing("first"));
        RunBrief waiting = await Say(Anna, "age");
        Assert.Equal((RunStage.Wait, "age"), (waiting.Stage, Columns()));

        _run.Announce(new Stage.Ended("first", "the run has ended", RunOutcome.Finished));
        _run.Announce(new TableStage.Describing("second"));
        Assert.Empty(_run.Reports.Present);
        Assert.Equal(RunStage.Describe, (await Ask(Anna, waiting.Version)).Stage);
        Assert.Equal(RunStage.Wait, (await Say(Anna, "age", "marker")).Stage);
        Assert.Equal("age marker", Columns());
    }

    [Fact]
    public async Task A_new_leader_does_not_repeat_the_version_of_a_step_that_a_node_has_answered()
    {
        var restarted = new BriefAnnouncer(TimeProvider.System);
        _run.Announce(new TableStage.Evaluating("first"));
        restarted.Announce(new TableStage.Evaluating("second"));
        int answered = (await Ask(Anna, after: -1)).Version;

        (byte[]? next, _) = await new BriefRequests(restarted, () => null, _log, TimeProvider.System)
            .AnswerAsync(Anna, null, answered, TestContext.Current.CancellationToken);

        Assert.NotEqual(answered, JsonSerializer.Deserialize(next, AgreementJson.Default.RunBrief)!.Version);
    }

    [Fact]
    public async Task What_an_earlier_process_of_a_node_said_does_not_count()
    {
        _run.Announce(new TableStage.Describing("run"));
        await Say(Anna, "age");
        await Say(Ben, "age");
        Assert.Equal(RunStage.Describe, (await Ask(Anna, after: -1)).Stage);
        Assert.Equal("ben", Assert.Single(_run.Reports.Present).Site);
    }

    [Fact]
    public async Task A_node_that_hangs_up_while_it_waits_takes_its_table_with_it()
    {
        _run.Announce(new TableStage.Describing("run"));
        RunBrief waiting = await Say(Anna, "age");
        using var line = new CancellationTokenSource();
        Task<(byte[]?, Network.Wire.Problem?)> asking = _requests.AnswerAsync(Anna, null, waiting.Version, line.Token);
        Assert.Single(_run.Reports.Present);
        await line.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asking);
        Assert.Empty(_run.Reports.Present);
    }

    [Fact]
    public async Task What_a_run_has_begun_with_outlives_a_node_that_starts_again()
    {
        _run.Announce(new TableStage.Describing("run"));
        await Say(Anna, "age");
        _run.Board.Post(new RunBrief("run.columns-1", RunStage.Sum));
        Assert.Equal(RunStage.Sum, (await Ask(Anna, after: -1)).Stage);
        Assert.True(_run.Reports.GivesSums(Anna.Client!.Value));
    }

    [Fact]
    public async Task A_node_whose_file_does_not_fit_is_named_with_the_reason_until_it_is_back()
    {
        _run.Announce(new TableStage.Describing("run"));
        await Tell(Ben, JsonSerializer.SerializeToUtf8Bytes(new SiteDecision { Flaw = "its file has no column \"outcome\"" }, AgreementJson.Default.SiteDecision));
        _log.Dispose();
        Assert.Contains("ben has exited: its file has no column \"outcome\"", $"{_lines}", StringComparison.Ordinal);
        Assert.Equal(["ben: its file has no column \"outcome\""], _run.Reports.Misfits);
        Assert.Empty(_run.Reports.Present);

        await Ask(Ben, after: -1);
        Assert.Empty(_run.Reports.Misfits);
    }

    private string Columns() => string.Join(' ', Assert.Single(_run.Reports.Present).Table!.Columns.Select(column => column.Name));

    private Task<RunBrief> Say(PeerIdentity node, params string[] columns) => Tell(node, JsonSerializer.SerializeToUtf8Bytes(
        new SiteTable("outcome", [.. columns.Select(name => new SiteColumn(name, ColumnKind.Number))]) { Classes = ["no", "yes"] }, AgreementJson.Default.SiteTable));

    private Task<RunBrief> Ask(PeerIdentity node, int after) => Tell(node, null, after);

    private async Task<RunBrief> Tell(PeerIdentity node, byte[]? said, int after = -1)
    {
        (byte[]? answer, Network.Wire.Problem? problem) = await _requests.AnswerAsync(node, said, after, TestContext.Current.CancellationToken);
        Assert.Null(problem);
        return JsonSerializer.Deserialize(answer, AgreementJson.Default.RunBrief)!;
    }
}
