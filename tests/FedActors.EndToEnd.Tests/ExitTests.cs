using System.Text.RegularExpressions;
using FedActors.Computations.Agreement;
using FedActors.Computations.Scoring;
using FedActors.Configuration.Tabular;
using FedActors.Core.Metrics;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Daemon.Logging;
using FedActors.Network.Admin;
using FedActors.Network.Wire;
using FedActors.Node.Exit;
using FedActors.Sites.Exit;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;
using Microsoft.Extensions.Logging;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Checks that everything a node sends passes through its exit. A new message, field or outbound path fails here until the exit
/// has a rule for it.
/// </summary>
public sealed partial class ExitTests
{
    // Each field that a node can send. Before adding one, give it a rule in Outbound, SiteExit or ScoreDisclosure, and a place in the site's log.
    private static readonly Dictionary<Type, string> Reviewed = new()
    {
        [typeof(WireMessage.Open)] = "Boot Channels Software Versions",
        [typeof(WireMessage.FollowUpAnswer)] = "Key Number Values",
        [typeof(AggregatorMessage.Hello)] = "Capabilities Examples IsTransferring Region Working",
        [typeof(AggregatorMessage.Goodbye)] = "",
        [typeof(AggregatorMessage.TaskAccepted)] = "Key",
        [typeof(AggregatorMessage.TaskDeclined)] = "Excess IsSpent Key LacksExamples LacksMemory OpenedSums Reason",
        [typeof(AggregatorMessage.Secured)] = "Key Reply",
        [typeof(AggregatorMessage.UpdateReady)] = "Key Note",
        [typeof(Capabilities)] = "Classes Code Cores DownloadBytesPerSecond ExamplesPerClass HasApprovedEpochs "
            + "MemoryBytes OtherVersions PermitsChangedSites PermitsOwnSums RefusesChangedSites "
            + "SendsClassSums Trainers UploadBytesPerSecond UploadsMin",
        [typeof(UpdateNote)] =
            "Body Check Examples GlobalAccuracy GlobalLoss HasMetricProblem HoldsSums InputTag IsAdaptive Limit Metrics "
            + "Region Score Seal Steps TrainLoss WithinClip",
        [typeof(FedActors.Core.Payloads.UpdateCheck)] = "IsFaulty IsUnbounded Size",
        [typeof(FedActors.Core.Payloads.MemoryLimit)] = "BatchMax IsStated Layers",
        [typeof(NamedMetric)] = "Count IsOfTraining Kind Name Total",
        [typeof(SiteScore)] = "By Value",
        [typeof(CentreReport)] = "Accuracy Loss Metrics PersonalAccuracy PersonalLoss Round Rows Scores",
        [typeof(SiteTable)] =
            "AuthorsFit CellMin Classes Columns Confirmations Consent FixedTerms "
            + "GivesSums GroupName GroupSize HasDependentRows HasPeaks HasRareClass HasSeriesDates HasTimes HoldOut "
            + "IdleConsent IsGrey IsSmall "
            + "Label Lacks Magnitude Memory MissingWords Offer Parts Picture Privacy RowsMagnitude RowsPerPerson SeriesColumn "
            + "SitesMin StatesClasses Stride WithholdsClasses WithholdsNewWords",
        [typeof(ValueOffer)] = "Answers Asks Key Tags",
        [typeof(SiteConsent)] = "AllowsRepeats History IsGiven SitesMin",
        [typeof(CohortHistory)] = "Core Groups Latest Revealed Settled",
        [typeof(SiteStatement)] = "Consents OwnSums Removals Time",
        [typeof(RowMemory)] = "HeldBackMax IsLost IsUnrecognised",
        [typeof(SiteHoldOut)] = "HasCopies HasGroups IsNeeded",
        [typeof(SitePrivacy)] = "After Before Colluders Excess HasGroups Stored",
        [typeof(FedActors.Analyses.Primitive.BudgetBalance)] = "Delta EpsilonMax Left Spent",
        [typeof(SiteColumn)] =
            "Calendar Choice HasNewWords HasOffsets HasOther HasOwnValues IsBinary IsLongList IsPercent IsStamp IsText IsTicked "
            + "IsUnreadable Kind Magnitude Name NeedsAllowance PassedOver SeemsMisspelt Slot Unit Words",
        [typeof(SiteColumn).GetProperty("Choice")!.PropertyType] = "IsShortScale Kinds",
        [typeof(SiteColumn).GetProperty("Slot")!.PropertyType] = "Index Length Name Vector",
        [typeof(JudgedModel)] =
            "CellMin Classes Confirmations GroupSize HasCopies HasEnoughRows HasFourthPowers HasGroups HasMetrics IsReversed "
            + "Magnitudes Outputs",
        [typeof(FedActors.Core.Confirmation)] = "Column Site",
        [typeof(FedActors.Configuration.Tabular.ColumnMagnitude)] = "Column IsLabel Magnitude",
        [typeof(MachineReport)] = "Machine Runs Software",
        [typeof(MachineFacts)] = "Cores Device MemoryBytes",
        [typeof(RunTimes)] = "Run Tasks",
        [typeof(FedActors.Core.Pacing.TaskTimes)] =
            "ExamplesPerSecond ReplySeconds TrainingSeconds TransferSeconds WaitingSeconds",
        [typeof(SiteDecision)] = "Cause Decision Failure Flaw HasOwnData Run Threshold",
    };

    [Fact]
    public void Every_message_and_field_that_a_node_can_send_has_been_given_a_rule()
    {
        Assert.Empty(typeof(AggregatorMessage).GetNestedTypes().Except(Reviewed.Keys));
        Assert.Equal(
            ["open", "hello", "goodbye", "task-accepted", "task-declined", "advertise-keys", "sealed-shares", "survivor-signature", "revealed-shares", "update-ready"],
            Kinds.OfNode.Select(kind => kind.Name));
        Assert.All(Reviewed, each => Assert.Equal(each.Value, string.Join(' ', each.Key.GetProperties().Where(field => field.CanWrite).Select(field => field.Name).Order(StringComparer.Ordinal))));
    }

    [Theory]
    [InlineData("FedActors.Node")]
    [InlineData("operations/FedActors.Sites")]
    public void Only_the_exit_talks_to_seeds(string project)
    {
        string node = Path.Combine(Cluster.Root, "src", project);
        string[] talking = [.. Directory.GetFiles(node, "*.cs", SearchOption.AllDirectories).Where(file => WayOut().IsMatch(File.ReadAllText(file)))];
        Assert.Equal(["Exit"], talking.Select(file => Path.GetDirectoryName(Path.GetRelativePath(node, file))).Distinct());
    }

    [Fact]
    public void A_site_with_few_rows_sends_no_figure_whatever_its_client_hands_over()
    {
        MetricsPolicy metrics = new DataSetRules().Metrics.For(rows: 4);
        var note = new UpdateNote(default, 4, 20, 0.1, 0.2, 0.75, Score: new SiteScore(ModelMeasure.Loss, 0.3));
        Assert.Equal(new UpdateNote(default, 1, 0, null, null, null), Outbound.Of(note, metrics));
        var hello = (AggregatorMessage.Hello)Outbound.Of(new AggregatorMessage.Hello(4, null, new Capabilities(2, 1, [], [3, 1])), metrics);
        Assert.Equal((1, null), (hello.Examples, hello.Capabilities!.ExamplesPerClass));
    }

    [Fact]
    public void A_small_class_does_not_follow_from_the_rows_by_class()
    {
        var hello = (AggregatorMessage.Hello)Outbound.Of(new AggregatorMessage.Hello(40, null, new Capabilities(2, 1, [], [38, 2])), new DataSetRules().Metrics);
        Assert.Equal([35, 0], hello.Capabilities!.ExamplesPerClass);
    }

    [Fact]
    public void The_text_of_an_exception_stays_at_the_site()
    {
        var declined = new AggregatorMessage.TaskDeclined(default, "Training of client-3 in round 2 broke: bad row 'huntington'");
        Assert.Equal("Training of client-3 in round 2 broke; the node's own log has the reason.", ((AggregatorMessage.TaskDeclined)Outbound.Of(declined, new DataSetRules().Metrics)).Reason);
    }

    [Fact]
    public void A_telemetry_collector_gets_no_line_that_can_quote_data()
    {
        List<string> sent = [];
        using var log = new HostLog(_ => { });
        using HostLog exported = ExportedLines.Of(log);
        exported.Copy += entry => sent.Add($"{entry.Text} {string.Concat(entry.Fields)}");
        log.Event(LogLevel.Warning, "a-new-event", "huntington is unknown", ("reason", "huntington"), ("round", 3));
        log.Event(LogLevel.Information, "connected", "connected to the seed");
        Assert.Equal(["a-new-event, round 3; the node's own log has the details [round, 3]", "connected to the seed "], sent);
    }

    [Fact]
    public void Nothing_may_leave_while_the_log_cannot_be_written()
    {
        List<string> said = [];
        using var log = new HostLog(entry => said.Add(entry.Text));
        var record = new SiteLog(new MemoryStream());
        var exit = new SiteExit(null!, ["https://localhost:1"], record, log, TimeProvider.System);
        var entry = new SiteLogEntry(default, SiteLogEvent.Release, "update", "weight 40");
        Assert.True(exit.Record(entry));
        record.Dispose();
        Assert.False(exit.Record(entry));
        Assert.StartsWith("this site sends no data", Assert.Single(said), StringComparison.Ordinal);
    }

    [GeneratedRegex(@"\b(SeedClient|RelayClient|KitRenewal|NodeLink|SeedPage"
        + @"|HttpClient|HttpMessageInvoker|ClientWebSocket|TcpClient)\b|\.(Bulk|Control)\b")]
    private static partial Regex WayOut();
}
