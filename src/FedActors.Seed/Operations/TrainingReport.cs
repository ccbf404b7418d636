using System.Text.Json.Nodes;
using FedActors.Learning.Models;

namespace FedActors.Seed.Operations;

/// <summary>Collects the report of a network from the store, so that any seed node can serve it.</summary>
/// <param name="sites">The sites' final scores, which have passed disclosure control.</param>
internal sealed class TrainingReport(SeedView view, FederationOptions options, RunRecord record, CentresSummary sites)
{
    private readonly ClusterHistory _history = view.Measured.ReadHistory(record.Name);
    private readonly Func<int, string> _nameSite = MeasuredSites.NamesOf(view.Catalog.Store.Sites.All());

    /// <summary>Returns null unless the run has ended with a model.</summary>
    /// <param name="complete">Adds what the kind of run knows to the summary.</param>
    public static RunReport? Find(SeedView view, FederationOptions options, Func<RunSummary, RunSummary> complete)
    {
        string run = options.Name;
        if (view.Catalog.RecordOf(run) is not { End: not null } record || view.Catalog.Store.LastEntry(run) is null)
        {
            return null;
        }

        CentresSummary sites = view.Centres(run)!;
        if (sites.IsScoring)
        {
            return new RunReport(Files: null);
        }

        var report = new TrainingReport(view, options, record, sites);
        return new RunReport(report.ListFiles(complete).ToDictionary()) { HasModel = true };
    }

    private IEnumerable<(string Name, string Text)> ListFiles(Func<RunSummary, RunSummary> complete)
    {
        RunLog log = _history.Replay(new RunLog(() => 0));
        ReportedRound[] rounds = [.. log.Rows.Select(AddNamedMetrics)];
        RunSummary summary = complete(Summarise(log, rounds));
        var contents = ReportContents.Of(
            options.Run, log, summary, options.Description, command: null, isVirtualTime: false, partitionSvg: null);
        contents = contents with
        {
            Rows = rounds,
            Timeline = _history.Timeline is { } timeline ? new TimelineView(timeline, _nameSite) : TimelineView.Secret,
        };
        return ReportWriter.ListFiles(contents)
            .Select(file => file.Name == ReportWriter.SummaryName ? (file.Name, AddReleasedKeys(file.Text, summary)) : file);
    }

    /// <summary>Release 0.7.0 has written a cluster's summary with the run's name and its committed rounds.</summary>
    private static string AddReleasedKeys(string text, RunSummary summary)
    {
        JsonNode json = JsonNode.Parse(text)!;
        (json["run"], json["rounds"]) = (summary.Scenario, summary.CommittedRounds);
        return json.ToJsonString() + "\n";
    }

    private ReportedRound AddNamedMetrics(ReportedRound row, int at) => row with
    {
        Named = view.Results.ListNamedMetrics(_history.Records[at], _history.Records.ElementAtOrDefault(at + 1)).OrNull(),
    };

    private RunSummary Summarise(RunLog log, ReportedRound[] rounds)
    {
        RoundRecord last = _history.Records[^1];
        var end = new RunEnd(record.End!.Reason, last.Round.Value, last.NextModel, LifecycleText.ExplainEnd(record.End));
        ModelEvidence evidence = log.GatherEvidence(options.Run) with { NameSite = _nameSite };
        var model = new ModelFacts(evidence, new ModelCard(), IsFinal: false) { ReadCounted = () => log.Counted };
        RunSummary summary = _history.Complete(log.Summarise(record.Name, options.Run, end, events: 0, threads: 0))
            .With(sites with { Summary = null });
        return summary with
        {
            TestOwner = sites.Metrics is null ? TestOwner.SeedNode : TestOwner.ReportingSites,
            WallSeconds = log.Seconds,
            MeasuredRound = sites.MetricsRound ?? summary.MeasuredRound,
            MeasuredOn = sites.Metrics is null ? summary.MeasuredOn : "test",
            Named = Array.Find(rounds, row => row.Round == evidence.ExportedRound)?.Named,
            Quality = sites.Summary,
            Leak = sites.Leak,
            Approximate = sites.Approximate,
            Basis = RunView.Build(new RunFacts(new RunActivity().Finish(end)) { Model = model }).Basis,
        };
    }
}
