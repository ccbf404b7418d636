namespace FedActors.Sites.Records;

/// <summary>The parts of a <see cref="RequestSummary"/> that differ for a run of analyses.</summary>
internal sealed class StudyRequestSummary(SiteRequest request, StudyPlan plan)
{
    private string Refit => plan.RefitsLatest() ? " for the scores, and then join a refit" : "";

    public IEnumerable<(string Heading, string Text)> Analyses()
    {
        foreach ((int i, AnalysisSpec analysis) in plan.Analyses.Index())
        {
            string heading = plan switch
            {
                { HoldsOut: true } => "Method",
                { Analyses.Count: 1 } => "Analysis",
                _ => $"Analysis {i + 1}",
            };
            yield return (heading, Analysis(analysis, request.Study?.Summaries.ElementAtOrDefault(i)));
        }

        if (plan.Validation is { } validation)
        {
            yield return ("Validation", $"models are fitted again and scored on {string.Join(" and on ", HeldOut(validation))}");
        }

        if (request.Study is { } study)
        {
            yield return ("Permissions", study.Permissions.Count == 0 ? "none are needed"
                : PermissionNames.Explain(PermissionNames.Parse(study.Permissions)));
        }

        IReadOnlyList<string>? sites = request.Description.Sites;
        yield return ("Sites", sites is null ? $"{request.Description.Protection.UploadsMin} or more sites that accept the run"
            : string.Join(", ", sites));
        if (request.Study?.EarlierSites is { } earlier && sites?.SequenceEqual(earlier) != true)
        {
            yield return ("Caution",
                $"an earlier masked study of these rows included the sites {string.Join(", ", earlier)}. If this run adds or "
                + "omits one or two sites, comparing the two results reveals what those sites contributed. By approving the "
                + "run, you accept that risk");
        }
    }

    public string Rows() =>
        (request.Description.Data.Where is { } filter ? $"rows where {filter}" : "all rows")
        + $", excluding rows that lack {(plan.TrainsModel ? "the label" : "a value in a needed column")}"
        + (request is { Rows: { } rows, Study.CompleteRows: { } complete } ? $" ({complete} of {rows} at present)" : "")
        + (request.Description.Data.TimeColumn is { } time ? $"; the latest rows by {time} are held out{Refit}" : "")
        + (request.Description.Data.Derive is { } derived ? $"; the run derives {DerivedColumn.Describe(derived)}" : "");

    public string Columns()
    {
        IReadOnlyList<string> required = request.Study?.Required ?? [];
        string[] optional = [.. request.Columns?.Except(required) ?? []];
        return string.Join("; ", new[]
        {
            required.Count > 0 ? $"needs {string.Join(", ", required)}" : null,
            optional.Length > 0 ? $"reads {string.Join(", ", optional)}, which may have missing values" : null,
        }.OfType<string>().DefaultIfEmpty("none"));
    }

    public IEnumerable<string> Protection()
    {
        const string Unmasked = "answers are not masked, so the seed node sees this site's own sums";
        const string Except = ", except where stated below";
        const string Fixed = "the same sites answer every query";
        const string Dispensable = "the run may continue without this site, give it less work or admit it late";
        RunProtection promised = request.Description.Protection;
        (string masks, string sites) = (promised.IsMasked, request.Description.AllowsCore()) switch
        {
            (false, false) => (Unmasked, Fixed),
            (false, true) => (Unmasked, Dispensable),
            (true, false) =>
                ($"answers are masked, so the seed node sees only sums over {promised.UploadsMin} or more sites{Except}", Fixed),
            _ when request.Study is { RevealsOwnSums: true } =>
                ("answers are masked, but the seed node may learn this site's own sums, including those of single rows",
                    $"{Dispensable} ({SiteConsent.Setting})"),
            _ => ($"answers are masked, so the seed node sees this site only in sums over {SecAggSetting.CohortMin} or more sites"
                    + Except,
                "the run cannot do without this site, and only sites that have consented may come and go"),
        };
        return [masks, sites, "results are exact, without differential privacy"];
    }

    /// <summary>
    /// Describes an analysis. An approval covers all of the analysis's settings, so any settings that the method's summary
    /// omits are appended.
    /// </summary>
    private static string Analysis(AnalysisSpec analysis, string? summary)
    {
        IEnumerable<string> settings = analysis.Settings
            .Where(setting => setting.Value is not [{ Length: > 10 } text]
                || summary?.Contains(text, StringComparison.Ordinal) != true)
            .Select(setting => $"{setting.Key} = {(setting.Value is [var one] ? one : $"[{string.Join(", ", setting.Value)}]")}");
        string stated = string.Join(", ", settings.Prepend($"kind = {analysis.Kind}"));
        return summary is null ? stated : $"{summary} ({stated})";
    }

    private static IEnumerable<string> HeldOut(ValidationPlan validation) => new[]
    {
        validation.FoldColumn is { } column ? $"the folds in the column {column}"
            : validation.Folds > 0 ? $"{validation.Folds} folds within each site" : null,
        validation.LeaveOneSiteOut ? "each site left out in turn" : null,
    }.OfType<string>();
}
