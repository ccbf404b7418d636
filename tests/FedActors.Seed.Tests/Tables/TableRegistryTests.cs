using System.Text.Json;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Learning.Tables;
using FedActors.Network.Identity;
using FedActors.Reports.Views;
using FedActors.Seed.Tabular.Briefs;
using FedActors.Sites.Terms;

namespace FedActors.Seed.Tests.Tables;

/// <summary>Tests that a node's table description is valid for only one run and one incarnation.</summary>
public sealed class TableRegistryTests
{
    private static readonly PeerIdentity Anna = new("hospitals", PeerRole.Node, "anna", new ClientId(1), "1"), Ben = new("hospitals", PeerRole.Node, "ben", new ClientId(2), "2");

    private readonly TableRegistry _tables = new(() => null, TimeProvider.System);

    [Fact]
    public async Task A_table_is_told_anew_for_each_run()
    {
        _tables.Gather(new RunBrief("first", RunStage.Wait));
        RunBrief waiting = await Say(Anna, "age");
        Assert.Equal((RunStage.Wait, "age"), (waiting.Stage, Columns()));

        _tables.Tell(new RunBrief("first", RunStage.Ended));
        _tables.Gather(new RunBrief("second", RunStage.Wait));
        Assert.Empty(_tables.Present);
        Assert.Equal(RunStage.Describe, (await Ask(Anna, waiting.Version)).Stage);
        Assert.Equal(RunStage.Wait, (await Say(Anna, "age", "marker")).Stage);
        Assert.Equal("age marker", Columns());
    }

    [Fact]
    public async Task A_new_leader_does_not_repeat_the_version_of_a_step_that_a_node_has_answered()
    {
        var restarted = new TableRegistry(() => null, TimeProvider.System);
        _tables.Judge(new RunBrief("first", RunStage.Judge));
        restarted.Judge(new RunBrief("second", RunStage.Judge));
        int answered = (await Ask(Anna, after: -1)).Version;

        (byte[]? next, _) = await restarted.AnswerAsync(Anna, null, answered, TestContext.Current.CancellationToken);

        Assert.NotEqual(answered, JsonSerializer.Deserialize(next, AgreementJson.Default.RunBrief)!.Version);
    }

    [Fact]
    public void A_node_that_cannot_hold_out_its_latest_rows_is_told_to_upgrade()
    {
        _tables.Describe(RunDescription.Of(
            TabularSettings.Reader.ReadText("name = first, data { source = declared, time-column = day }", "run.conf")));
        _tables.Gather(new RunBrief("first", RunStage.Wait));

        Assert.Null(_tables.RefusalOfOlder(Anna, Network.Wire.ProtocolVersion.TimeSplit));
        Assert.NotNull(_tables.RefusalOfOlder(Ben, Network.Wire.ProtocolVersion.TimeSplit - 1));
        Assert.StartsWith("ben has declined the run: its node runs an earlier", Assert.Single(ConditionText.DescribeUndecided(_tables.Decisions.ListUndecided())));
    }

    [Fact]
    public void A_node_that_does_not_know_of_code_gets_the_digest_of_the_description_that_it_reads()
    {
        var plain = RunDescription.Of(TabularSettings.Reader.ReadText("model.kind = python", "run.conf"));
        RunDescription named = plain with { Method = plain.Method with { Code = new("train.py") } };
        _tables.Describe(named);

        Assert.NotEqual(plain.Digest(), named.Digest());
        Assert.Equal(plain.Digest(), _tables.DescriptionDigestFor(Network.Wire.ProtocolVersion.Code - 1));
        Assert.Equal(named.Digest(), _tables.DescriptionDigestFor(Network.Wire.ProtocolVersion.Code));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_cannot_receive_code_declines_only_if_the_run_requires_that(bool isRequired)
    {
        const int Older = Network.Wire.ProtocolVersion.CarriedCode - 1;
        var run = RunDescription.Of(TabularSettings.Reader.ReadText("name = first, model.kind = python", "run.conf"));
        _tables.Describe(run with { Method = run.Method with { Code = new("a.py") { Archive = "1", IsRequired = isRequired } } });
        _tables.Gather(new RunBrief("first", RunStage.Wait));

        Assert.Equal(
            (run with { Method = run.Method with { Code = new("a.py") } }).Digest(), _tables.DescriptionDigestFor(Older));
        Assert.Null(_tables.RefusalOfOlder(Anna, Older + 1));
        Assert.Equal(isRequired, _tables.RefusalOfOlder(Ben, Older) is not null);
        Assert.Equal(isRequired, ConditionText.DescribeUndecided(_tables.Decisions.ListUndecided()).Any(text => text.Contains("code", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task What_an_earlier_process_of_a_node_said_does_not_count()
    {
        _tables.Gather(new RunBrief("run", RunStage.Wait));
        await Say(Anna, "age");
        await Say(Ben, "age");
        Assert.Equal(RunStage.Describe, (await Ask(Anna, after: -1)).Stage);
        Assert.Equal("ben", Assert.Single(_tables.Present).Site);
    }

    [Fact]
    public async Task A_node_that_hangs_up_while_it_waits_takes_its_table_with_it()
    {
        _tables.Gather(new RunBrief("run", RunStage.Wait));
        RunBrief waiting = await Say(Anna, "age");
        using var line = new CancellationTokenSource();
        Task<(byte[]?, Network.Wire.Problem?)> asking = _tables.AnswerAsync(Anna, null, waiting.Version, line.Token);
        Assert.Single(_tables.Present);
        await line.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asking);
        Assert.Empty(_tables.Present);
    }

    [Fact]
    public async Task What_a_run_has_begun_with_outlives_a_node_that_starts_again()
    {
        _tables.Gather(new RunBrief("run", RunStage.Wait));
        await Say(Anna, "age");
        _tables.Tell(new RunBrief("run.columns-1", RunStage.Sum));
        Assert.Equal(RunStage.Sum, (await Ask(Anna, after: -1)).Stage);
        Assert.Null(_tables.RefusalOf(Anna));
    }

    [Fact]
    public async Task A_node_whose_file_does_not_fit_is_named_with_the_reason_until_it_is_back()
    {
        var said = new List<string>();
        _tables.MisfitReport = (node, flaw) => said.Add($"{node}: {flaw}");
        _tables.Gather(new RunBrief("run", RunStage.Wait));
        await Tell(Ben, JsonSerializer.SerializeToUtf8Bytes(new SiteDecision { Flaw = "its file has no column \"outcome\"" }, AgreementJson.Default.SiteDecision));
        Assert.Equal(["ben: its file has no column \"outcome\""], said);
        Assert.Equal(said, _tables.Misfits);
        Assert.Empty(_tables.Present);

        await Ask(Ben, after: -1);
        Assert.Empty(_tables.Misfits);
    }

    private string Columns() => string.Join(' ', Assert.Single(_tables.Present).Table!.Columns.Select(column => column.Name));

    private Task<RunBrief> Say(PeerIdentity node, params string[] columns) => Tell(node, JsonSerializer.SerializeToUtf8Bytes(
        new SiteTable("outcome", [.. columns.Select(name => new SiteColumn(name, ColumnKind.Number))]) { Classes = ["no", "yes"] }, AgreementJson.Default.SiteTable));

    private Task<RunBrief> Ask(PeerIdentity node, int after) => Tell(node, null, after);

    private async Task<RunBrief> Tell(PeerIdentity node, byte[]? said, int after = -1)
    {
        (byte[]? answer, Network.Wire.Problem? problem) = await _tables.AnswerAsync(node, said, after, TestContext.Current.CancellationToken);
        Assert.Null(problem);
        return JsonSerializer.Deserialize(answer, AgreementJson.Default.RunBrief)!;
    }
}
