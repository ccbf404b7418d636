using System.Text.Json.Nodes;

namespace FedActors.Cli.Checks;

/// <summary>
/// <c>fedactors check</c> for an analysis run. Reviews the run as the node would and reports what the run would read and
/// disclose. The check neither changes the node's state nor sends anything.
/// </summary>
internal static class StudyCheck
{
    /// <summary>Returns the node's options and the run's options, or null if the run is not an analysis run.</summary>
    public static (NodeOptions Node, StudyOptions Run)? Read(
        string file, string[] settings, string? runFile, string? dataSet)
    {
        ConfigSection root = ConfigurationLoader.Load(ConfigurationFile.Require(file), settings);
        if (!root.HasValue("node"))
        {
            return runFile is not null || TabularSettings.Reader.ReadAlone(root) is TrainingOptions ? null
                : throw new UsageException(
                $"{file} describes analyses, which must be checked with a site's configuration: "
                + $"{CommandText.Of("check", "node.conf", "--run", file)}. To compute them here, use "
                + $"{CommandText.Of("run", file)}.");
        }

        FederationOptions? read = runFile is null ? null
            : TabularSettings.Reader.ReadForCluster(ConfigurationLoader.Load(ConfigurationFile.Require(runFile), []));
        return read is not StudyOptions run ? null : (TabularSettings.Reader.ReadNode(root),
            dataSet is null ? run : run with { Data = run.Data with { Request = run.Data.Request with { Set = dataSet } } });
    }

    public static int Run(NodeOptions node, StudyOptions run, ParseResult parsed)
    {
        SettingWarnings.Report(node.Ineffective, Terminal.Errors);
        List<string> warnings = [];
        using var log = new HostLog(entry => warnings.Add(entry.Text));

        // Assume automatic approval. With manual approval, the review would stop before checking whether this run's results,
        // compared with earlier results, could reveal individual rows.
        static DataSetRules Automatic(DataSetRules rules) =>
            rules with { Approval = ApprovalMode.Automatic, RequiresProject = false };
        NodeOptions unattended = node with
        {
            SiteName = File.Exists(Path.Combine(node.Kit, SiteKit.CertificateFile)) ? SiteKit.Load(node.Kit).Identity.Name : null,
            Rules = Automatic(node.Rules),
            DataSets = [.. node.DataSets.Select(set => set with { Rules = Automatic(set.Rules) })],
        };
        RunDescription description = Describe(run, warnings);
        using var unused = new SiteLog(Stream.Null);
        var site = new SiteContext(unattended, "", unused, new SiteLedgers(log) { IsTrial = true }, HasTrainer: false);
        using SiteRun part = new RunReview(site, lane: "", log).Examine(run.Name, description);
        (string Heading, string Text)[] summary = part.Request is null ? []
            : [.. RequestSummary.Of(part.Request).Where(line => line.Heading is not ("Asked by" or "Caution"))];
        string[] problems = part.Refusal is { } refusal ? [$"the node would decline the run: {refusal.ForSite}."] : [];
        problems = [.. problems, .. (part.Data?.Study?.Table.Unreadable ?? [])
            .Select(column => $"the node would decline a run that uses the column \"{column.Name}\": {column.Doubt}")];
        bool waits = node.WithDataSet(description.Data.Set)?.Rules.Approval == ApprovalMode.Manual;
        warnings.AddRange(part.Data?.Study?.Table.SeriesColumn is { } series ? [TimeSeries.Warning(series)] : []);
        warnings.AddRange(part.Data?.Warnings.Describe() ?? []);
        IReadOnlyList<string> notes = part.Data?.StudyNotes ?? [];
        JsonAnswer.Print(
            parsed,
            () => new JsonObject
            {
                ["summary"] = RequestText.Headings(summary), ["rows"] = part.Request?.Rows,
                ["analysedRows"] = part.Data?.Study?.Table.Rows, ["notes"] = JsonAnswer.List(notes, text => text),
                ["masked"] = description.Protection.IsMasked, ["manualApproval"] = waits,
                ["warnings"] = JsonAnswer.List(warnings, text => text), ["problems"] = JsonAnswer.List(problems, text => text),
            },
            [
                .. summary.SelectMany(line => RequestText.Labelled(line.Heading, RequestSummary.Lines(line.Heading, line.Text))),
                "",
                .. notes.Select(note => SafeText.Line($"note: {note}")),
                .. warnings.Select(warning => SafeText.Line($"warning: {warning}")),
                .. problems.Select(problem => SafeText.Line($"problem: {problem}")),
                problems.Length > 0 ? "The check failed."
                    : $"The check passed: the node would {(waits ? "wait for manual approval" : "take part")}.",
            ]);
        return problems.Length == 0 ? ExitCode.Done : ExitCode.Failed;
    }

    /// <summary>
    /// Describes the run as the seed node would. If the run file does not state the number of sites, a number is assumed.
    /// </summary>
    private static RunDescription Describe(StudyOptions run, List<string> warnings)
    {
        int least = Math.Max(run.Run.FirstMembers, run.Run.UploadsMin);
        int? stated = run.Run.Sites.Count > 0 ? run.Run.Sites.Count : least > 1 ? least : null;
        int sites = stated ?? SecAggSetting.CohortMin;
        if (stated is null)
        {
            warnings.Add($"the run file does not state how many sites take part, so this check assumes {sites}");
        }

        return RunDescription.OfStudy(run, sites);
    }
}
