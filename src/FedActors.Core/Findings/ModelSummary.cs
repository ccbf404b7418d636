using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Findings;

/// <summary>How good a run's exported model is on the test rows of all sites. Every kind of model has this summary.</summary>
/// <param name="Scores">The score that suits the task, followed by others; empty if there is no pooled score.</param>
internal sealed record ModelSummary(IReadOnlyList<SummaryScore> Scores, IReadOnlyList<string> Notes)
{
    // If a class has a smaller share of the rows, accuracy says little, because ignoring the class scores well.
    public const double RareShare = 0.2;

    public long? Rows { get; init; }

    /// <summary>The number of sites whose rows are scored; null if one process holds all test rows.</summary>
    public int? Sites { get; init; }

    public int? SitesInRun { get; init; }

    /// <summary>Null if the model cannot be compared with a constant prediction.</summary>
    public ConstantComparison? AgainstConstant { get; init; }

    /// <summary>Null unless one of two classes is rare.</summary>
    public RareEvent? RareEvent { get; init; }

    /// <summary>The classes that the model hardly finds; null for none. Only a finding publishes them.</summary>
    [JsonIgnore]
    public IReadOnlyList<string>? MissedClasses { get; init; }

    /// <summary>The number of groups to which the test rows belong; null if each row stands alone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Groups { get; init; }

    /// <summary>The scores of naive forecasts on the same rows; null unless the rows are a series.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Baseline>? Baselines { get; init; }

    /// <summary>How much a linear model or dense network relies on each column, the most first; null for other models.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ColumnShare>? Importance { get; init; }

    /// <summary>Null unless the scores come from a run with <c>person-privacy</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScorePrivacy? Privacy { get; init; }

    /// <summary>Whether the test rows have also chosen the model.</summary>
    public bool IsOptimistic { get; init; }

    /// <summary>Whether the scores are those of a model that was then fitted again with the test rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRefitted { get; init; }

    /// <summary>A clause that explains why there is no pooled score; null if there is one.</summary>
    public string? Unavailable { get; init; }

    /// <summary>Says that training overfitted, diverged or stopped too soon; null if it did none of that.</summary>
    public string? TrainingWarning { get; init; }

    /// <summary>Says that the pooled score hides a site at which the model fails; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SiteWarning { get; init; }

    /// <summary>Null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Finding>? Findings { get; init; }

    /// <summary>What the owners of the tables must answer before anyone uses the model; null for nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Question { get; init; }

    /// <summary>Adds findings under their keys in JSON. A run without test rows gets a summary for them.</summary>
    [return: NotNullIfNotNull(nameof(summary))]
    public static ModelSummary? AddFindings(ModelSummary? summary, IReadOnlyList<Finding> findings)
    {
        if (findings.Count == 0)
        {
            return summary;
        }

        Finding[] listed = [.. findings.Where(each => each is not (Finding.TrainingProblem or Finding.SiteBadlyServed))];
        return (summary ?? None("no site has reported scores on test rows of its own")) with
        {
            Findings = listed is [] ? null : listed,
            SiteWarning = findings.OfType<Finding.SiteBadlyServed>().FirstOrDefault()?.Describe(),
            TrainingWarning = NamedMetrics.Join(findings.OfType<Finding.TrainingProblem>().Select(each => each.Describe())),
        };
    }

    public static ModelSummary None(string reason) => new([], []) { Unavailable = reason };

    /// <exception cref="MalformedInputException">The model has a <see cref="Question"/>.</exception>
    public void RequireAnswers(string run)
    {
        if (Question is not null)
        {
            throw new MalformedInputException($"run {run}", Question);
        }
    }

    public bool Has<TFinding>()
        where TFinding : Finding => Findings?.Any(finding => finding is TFinding) == true;

    public SummaryScore? Find(SummaryMetric metric) => Scores.FirstOrDefault(score => score.Metric == metric);

    public ModelSummary WithNote(string? note) => note is null || Scores is [] ? this : this with { Notes = [.. Notes, note] };

    /// <summary>States which sites the scores cover. Scores of half of the sites or fewer do not stand for the run.</summary>
    /// <param name="causes">Sentences, without the last full stop, that explain why sites can be missing.</param>
    public ModelSummary Covering(int sites, int sitesInRun, string causes)
    {
        ModelSummary covered = this;
        if (2 * sites <= sitesInRun)
        {
            string few = sites == 0 ? "none" : $"only {sites}";
            covered = None($"{few} of {sitesInRun} sites gave scores. {causes}");
        }
        else if (sites < sitesInRun)
        {
            covered = WithNote($"The scores omit {sitesInRun - sites} of {sitesInRun} sites. {causes}.");
        }

        return covered with { Sites = sites, SitesInRun = Math.Max(sites, sitesInRun) };
    }

    /// <summary>Whether the interval of the accuracy or the AUC lies above the constant's score.</summary>
    public static bool SeparatesClasses(IEnumerable<SummaryScore> scores) =>
        scores.Any(score => score.Metric is SummaryMetric.Accuracy or SummaryMetric.Auc && score.Lower > score.Constant);
}

/// <summary>A score with its 95 % confidence interval.</summary>
/// <param name="Constant">The score of the best constant prediction on the same rows; null if it is withheld.</param>
internal sealed record SummaryScore(
    SummaryMetric Metric, double Estimate, double? Lower = null, double? Upper = null, double? Constant = null);

/// <param name="IsClamped">Whether the score is that of clamped labels, and so is not the error on new rows.</param>
/// <param name="NoiseHidesLead">Whether noise is the reason why the comparison with a constant is unclear.</param>
internal sealed record ScorePrivacy(bool IsClamped, bool NoiseHidesLead = false);

internal sealed record ColumnShare(string Column, double Share);

/// <summary>The score of repeating an earlier label.</summary>
/// <param name="Season">The length of the repeated season, such as "7 days"; null for the last known value.</param>
internal sealed record Baseline(string? Season, SummaryMetric Metric, double Score);

/// <param name="Rows">The number of test rows of the rare class.</param>
internal sealed record RareEvent(string Class, long Rows, IReadOnlyList<CutOff> CutOffs);

/// <summary>The effect of predicting the rare class whenever it has at least this probability.</summary>
/// <param name="Flagged">The number of test rows that get this prediction.</param>
/// <param name="Found">The number of flagged rows that have the class.</param>
internal sealed record CutOff(double Probability, long Flagged, long Found);

[JsonConverter(typeof(JsonStringEnumConverter<SummaryMetric>))]
internal enum SummaryMetric
{
    [JsonStringEnumMemberName("accuracy")] Accuracy,
    [JsonStringEnumMemberName("auc")] Auc,
    [JsonStringEnumMemberName("average-precision")] AveragePrecision,
    [JsonStringEnumMemberName("log-loss")] LogLoss,
    [JsonStringEnumMemberName("rmse")] Rmse,
    [JsonStringEnumMemberName("concordance")] Concordance,
}

[JsonConverter(typeof(JsonStringEnumConverter<ConstantComparison>))]
internal enum ConstantComparison
{
    [JsonStringEnumMemberName("better")] Better,

    /// <summary>The model leads, but by no more than chance can explain.</summary>
    [JsonStringEnumMemberName("unclear")] Unclear,
    [JsonStringEnumMemberName("no-better")] NoBetter,
}
