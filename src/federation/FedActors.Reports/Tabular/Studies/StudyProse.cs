namespace FedActors.Reports.Tabular.Studies;

/// <summary>
/// Generates the report's paragraphs on methods, privacy protections and the run. Every sentence is derived from a fact about
/// the run.
/// </summary>
internal static class StudyProse
{
    public static string Methods(StudyResult result, StudyFacts facts)
    {
        ModelBasis basis = StudyBasis.Read(result);
        int omitted = result.Study.Sites.Count - basis.Sites;
        string?[] sentences =
        [
            $"We analysed {(basis.Rows is { } rows ? StudyNumbers.Count(rows) : "a withheld number of")} rows from "
                + $"{Figures.Count(basis.Sites, "site")} with FedActors.",
            basis.DescribeThroughout() is { } throughout ? $"{StudyNumbers.Capitalised(throughout)}." : null,
            omitted > 0 ? $"The fit does not include the rows of {Figures.Count(omitted, "further site")}." : null,
            facts.Data?.Derive is { } derived ? $"Derived variables were {DerivedColumn.Describe(derived)}." : null,
            facts.Data?.Where is { } filter ? $"Rows were eligible if {filter}." : null,
            StudyWarnings.FewerRows(result.Participants),
            result.Participants.Incomplete == 0 || result.IsOfTraining ? null
                : result.Study.Label is not null ? "Rows without a label were excluded."
                : "Rows with a missing value in a column that any analysis requires were excluded (complete-case analysis).",
            result.Study.Privacy is not null ? "All results were computed from sums to which each site added Gaussian noise."
                : "All results were computed from sums over each site's rows, which were added across sites without rounding.",
            result.Analyses.Any(analysis => analysis.Terms?.Any(term => term.PValue is not null) == true)
                ? "The p-values of coefficients are two-sided and not adjusted for multiple comparisons." : null,
        ];
        return string.Join(' ', sentences.OfType<string>());
    }

    public static string Method(AnalysisResult analysis) => analysis.Method + (analysis.Validation is { Count: > 0 } schemes
        ? $" Predictive performance was assessed by {string.Join(" and by ", schemes.Select(scheme => scheme.Scheme))}." : "");

    public static IEnumerable<(string Name, string Text)> Protections(Study study, StudyFacts facts)
    {
        bool isCluster = facts.Host == StudyHost.Cluster;
        yield return ("Rows",
            isCluster ? "The rows stayed at their sites. " + (study.Privacy is null ? "Sites sent column descriptions and sums."
                : "Sites sent noisy sums.")
            : $"This run was {(facts.Host == StudyHost.Process ? "executed" : "simulated")} in one process, which read the rows "
                + "of all sites. The sites' rows are kept separate only when the run uses a cluster.");
        yield return ("Masks", !study.IsMasked ? $"None.{(isCluster ? " The seed node saw each site's sums." : "")}"
            : !isCluster ? "The sums were masked as on a cluster. Within one process, masking provides no protection."
            : "Each site masked its sums (secure aggregation), so the seed node saw only totals over all sites. Secure "
                + "aggregation does not hide values that are computed for a single site, such as results by site.");
        if (study.Privacy is not null)
        {
            yield return ("Differential privacy", GuaranteeText.Of(study));
            yield break;
        }

        yield return ("Disclosure threshold", study.CellMin <= 1 ? "None. Small counts are not withheld."
            : $"{study.CellMin} {study.Unit}, the highest of the sites' thresholds. Smaller counts other than zero are withheld."
                + (study.IsMasked ? " The seed node sees the totals before the threshold is applied." : ""));
        if (isCluster)
        {
            yield return ("Approval", "Each site accepted the run's description under its own policy before it sent any "
                + "information about its data.");
        }

        if (isCluster && facts.Permissions.HasFlag(SitePermissions.EventTimes))
        {
            yield return ("Event times", "The sites permitted sums for each point of a time grid. The difference between "
                + "consecutive sums can reveal one person's data.");
        }

        if (isCluster && facts.Permissions.HasFlag(SitePermissions.LeaveOneSiteOut))
        {
            yield return ("Leave one site out", "The sites permitted sums that leave out one site at a time. Comparing these "
                + "sums reveals each site's contribution.");
        }

        if (isCluster && study.Label is not null)
        {
            yield return ("Histograms", (study.IsMasked ? "The seed node saw the histograms summed over all sites"
                : "The sites permitted histograms without secure aggregation, so the seed node saw each site's histograms")
                + ". A bin may contain only one row, and then reveals that row's contribution. The sites received only splits and "
                + "leaf values.");
        }

        if (facts.Receipts is > 0 and { } receipts)
        {
            yield return ("Receipts", $"The journal contains the sites' signatures for {Figures.Count(receipts, "answer")}.");
        }

        yield return ("Differential privacy", "None. No noise was added.");
    }

    public static IEnumerable<(string Name, string Text, bool IsCode)> Run(StudyResult result, StudyFacts facts)
    {
        (string Name, string? Text, bool IsCode)[] entries =
        [
            ("Name", facts.Run, false), ("Federation", facts.Federation, false), ("Started by", facts.RequestedBy, false),
            ("Sites", string.Join(", ", StudyBasis.Read(result).Names), false), ("Data set", facts.Data?.Set, false),
            ("Row filter", facts.Data?.Where, true),
            .. (facts.Plan?.Analyses ?? []).Select(analysis => ($"Analysis {analysis.Name}", (string?)Settings(analysis), true)),
            ("Fold column", facts.Plan?.Validation?.FoldColumn, false),
            ("Random seed", $"{result.Study.Seed}", false),
            ("Rounds", facts.Rounds?.ToString(CultureInfo.InvariantCulture), false),
            ("Finished", facts.Finished?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture), false),
            ("Description digest", facts.DescriptionDigest, true), ("Result digest", facts.ResultDigest, true),
            ("Model digest", TreeSummary.Of(result)?.Model.ToString(), true),
            ("Last record's digest", facts.RecordDigest, true), ("Command", facts.Command, true),
            ("Report written by", $"FedActors {HostSoftware.Version}", false),
        ];
        return entries.Where(entry => entry.Text is not null).Select(entry => (entry.Name, entry.Text!, entry.IsCode));
    }

    private static string Settings(AnalysisSpec analysis) => string.Join(", ", analysis.Settings
        .Select(pair => $"{pair.Key} = {(pair.Value is [var one] ? Quoted(one) : $"[{string.Join(", ", pair.Value.Select(Quoted))}]")}")
        .Prepend($"kind = {analysis.Kind}"));

    private static string Quoted(string text) => text.Length > 0 && text.All(char.IsAsciiLetterOrDigit) ? text
        : $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";
}
