using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Receipts;
using FedActors.Core.Rounds;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;

namespace FedActors.Federation.Tests.Sites;

public sealed class SiteRecordTests : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly TemporaryDirectory _directory = new();

    public SiteRecordTests() => Directory.CreateDirectory(State);

    private string State => _directory["state"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_log_only_grows_and_a_line_that_a_crash_cut_off_spoils_no_other()
    {
        Write("first", Noon);
        File.AppendAllText(SiteLog.PathIn(State), """{"time":"2030-""");
        string before = File.ReadAllText(SiteLog.PathIn(State));
        Write("second", Noon.AddHours(2));
        new Approvals(State).Decide(Request(), Verdict.Approved, "dana", "ethics vote 12", Noon.AddHours(1));

        Assert.StartsWith(before, File.ReadAllText(SiteLog.PathIn(State)), StringComparison.Ordinal);
        Assert.Equal(["first", "this line of the log cannot be read", "approved by dana: ethics vote 12", "second"], SiteLog.Read(State).Select(entry => entry.Summary));
    }

    [Fact]
    public void The_buffer_of_a_killed_earlier_release_neither_loses_nor_repeats_an_entry()
    {
        string path = SiteLog.PathIn(State);
        Write("first", Noon);
        byte[] line = File.ReadAllBytes(path);
        File.WriteAllBytes(LogBuffer.PathOf(path),
            [.. BitConverter.GetBytes((long)line.Length), .. BitConverter.GetBytes(2L * line.Length), .. line, .. line]);
        File.AppendAllBytes(path, [.. line, .. line[..10]]);
        Write("last", Noon);

        Assert.Equal(["first", "first", "first", "last"], SiteLog.Read(State).Select(entry => entry.Summary));
        Assert.False(File.Exists(LogBuffer.PathOf(path)));
    }

    [Theory]
    [InlineData("data.where = \"age > 18\"")]
    [InlineData("data.label = died")]
    [InlineData("data.ignored = [age]")]
    [InlineData("data.test-share = 0.3")]
    [InlineData("run.rounds = 11")]
    [InlineData("run.uploads-min = 1")]
    [InlineData("model.kind = mlp")]
    [InlineData("strategy.name = fedprox")]
    [InlineData("training.epochs = 2")]
    [InlineData("description = marketing")]
    [InlineData("name = another")]
    public void An_approval_does_not_cover_a_changed_description(string change)
    {
        new Approvals(State).Decide(Request(), Verdict.Approved, "dana", null, Noon);
        var afterRestart = new Approvals(State);
        Assert.Equal(Verdict.Approved, afterRestart.DecisionOn((Request() with { Rows = 99 }).Digest())?.Verdict);
        Assert.Null(afterRestart.DecisionOn(Request(change).Digest()));
        Assert.Null(afterRestart.DecisionOn((Request() with { Columns = ["age", "hiv"] }).Digest()));
    }

    [Fact]
    public void A_node_sees_the_decision_of_another_process_and_a_stored_request_keeps_its_digest()
    {
        var node = new Approvals(State);
        SiteRequest request = Request("training.example-privacy { clip-norm = 1, noise-multiplier = 1.1 }, data.schema { label = y, classes = [no, yes] }");
        node.Submit(request);
        Assert.Null(node.DecisionOn(request.Digest()));
        var command = new Approvals(State);
        command.Decide(command.Current()[0], Verdict.Approved, "dana", null, Noon);
        command.Decide(command.Current()[0], Verdict.Withdrawn, "dana", null, Noon);
        Assert.Equal(Verdict.Withdrawn, node.DecisionOn(request.Digest())?.Verdict);
    }

    [Fact]
    public void A_task_that_goes_beyond_the_description_is_named()
    {
        RunDescription run = Request($"training {{ epochs = 2, batch-size = 10, clip-norm = 1 }}, {Unmasked}").Description;
        var task = new ClientMessage.TrainTask(
            new TaskKey(new RoundNumber(10), 1, 0), default, 1, new LocalTraining { Epochs = 2, BatchSize = 10, ClipNorm = 1 }, TimeSpan.Zero,
            Terms: new RunTerms("study", 3, 2, null, ReceiptDemand.Off));
        Assert.Null(run.Violation(task));
        ClientMessage.TrainTask[] beyond =
        [
            task with { Key = new TaskKey(new RoundNumber(11), 1, 0) },
            task with { Terms = null },
            task with { Terms = task.Terms! with { RunId = "another" } },
            task with { Terms = task.Terms! with { UploadsMin = 1 } },
            task with { Local = task.Local with { GradientOnly = true } },
            task with { Local = task.Local with { BatchSize = 1 } },
            task with { Local = task.Local with { ClipNorm = null } },
        ];
        Assert.All(beyond, each => Assert.NotNull(run.Violation(each)));
        Assert.Equal("it asks for an unmasked answer", (run with { Protection = run.Protection with { IsMasked = true } }).Violation(task));
    }

    [Fact]
    public void A_task_may_change_the_quorum_and_the_rounds_but_not_the_protections_that_a_client_relies_on()
    {
        RunDescription run = Request($"training.clip-norm = 1, {Unmasked}").Description;
        var task = new ClientMessage.TrainTask(
            new TaskKey(new RoundNumber(99), 1, 0), default, 1, new LocalTraining { ClipNorm = 1 }, TimeSpan.Zero,
            Terms: new RunTerms("study", 3, 1, null, ReceiptDemand.Off));
        var noise = new PrivacyTerms(PrivacyUnit.Client, PrivacyMechanism.Central, 1, 1, 8, 1e-5, 3);

        Assert.Null(run.Shortfall(task));
        Assert.NotNull(run.Shortfall(task with { Terms = null, Local = new LocalTraining { ClipNorm = 2 } }));
        Assert.NotNull((run with { Protection = run.Protection with { IsMasked = true } }).Shortfall(task));
        Assert.NotNull((run with { Protection = run.Protection with { Privacy = noise } }).Shortfall(task));
        Assert.NotNull((run with { Method = run.Method with { Strategy = "evaluation-only" } }).Shortfall(task));
    }

    [Fact]
    public void An_approved_evaluation_says_that_nothing_is_trained_and_covers_no_training()
    {
        SiteRequest request = Request($"run.rounds = 0, model.from = \"sha256:{new string('a', 64)}\", strategy.name = fedprox");
        Assert.EndsWith("nothing is trained", RequestSummary.Of(request).Single(line => line.Heading == "Method").Text);
        var task = new ClientMessage.TrainTask(
            new TaskKey(new RoundNumber(1), 1, 0), default, 1, new LocalTraining(), TimeSpan.Zero,
            Terms: new RunTerms("study", 3, 2, null, ReceiptDemand.Off));
        Assert.Equal("it asks for training in an evaluation-only run", request.Description.Violation(task));
        Assert.Null(request.Description.Violation(task with { Local = new() { Strategy = Core.Strategies.EvaluationOnly.Terms } }));
    }

    [Fact]
    public void An_evaluation_cannot_promise_differential_privacy() => Assert.Contains("without noise", Assert.ThrowsAny<Exception>(
        () => Request($"run.rounds = 0, model.from = \"sha256:{new string('a', 64)}\", training.example-privacy.noise-multiplier = 1")).Message);

    private static string Unmasked => "aggregation.encryption = none";

    private static SiteRequest Request(string change = "") => new("trial", RunDescription.Of(TabularSettings.Reader.ReadText(
        $"name = study, data.source = declared, model.kind = softmax, run {{ rounds = 10, cohort = 3, uploads-min = 2 }}\n{change}", "run.conf")),
        SiteRequest.DefaultDataSet, 5, SiteMetrics.All) { Label = "y", Columns = ["age"], Rows = 40 };

    private void Write(string summary, DateTimeOffset time)
    {
        using SiteLog log = SiteLog.Open(State);
        log.Write(new SiteLogEntry(time, SiteLogEvent.Release, "message", summary));
    }
}
