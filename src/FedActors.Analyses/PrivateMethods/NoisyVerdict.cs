namespace FedActors.Analyses.PrivateMethods;

/// <summary>What the paid answers say about a private model.</summary>
/// <param name="Scores">Null if there is no score.</param>
internal sealed record NoisyVerdict(ModelSummary Summary, HeldOutScores? Scores = null)
{
    /// <summary>Advice for a result that the noise hides. Sites cannot report a wrong declaration.</summary>
    public const string CheckAdvice = "If there are fewer rows than you expect, check the declarations first: rows with "
        + "another level, or with text in a bounded column, can be left out. The sites' logs have the details.";

    public IReadOnlyList<FitScore> Fit { get; init; } = [];

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    public string? Warning { get; init; }

    public static NoisyVerdict Unmeasured(bool hasTestRows) =>
        new(hasTestRows ? ModelSummary.None("the run ended before it had measured one") : ModelSummaries.NoTestRows);

    /// <summary>Noise of less than one row cannot be the reason why a score is missing.</summary>
    public static NoisyVerdict Hidden(NoisySums sums)
    {
        const string Doubt = $"so the model may be no better than a constant prediction. {CheckAdvice} Otherwise raise";
        if (sums.Deviation < 1)
        {
            return new(ModelSummary.None("the test rows, or those of one class, are too few"))
            {
                Warning = $"There are too few test rows for a score, {Doubt} data.test-share.",
            };
        }

        return new(ModelSummary.None("the privacy noise hides it"))
        {
            Warning = $"The noise hides the test score, {Doubt} epsilon or data.test-share.",
        };
    }

    /// <summary>A score on distorted labels has no interval for new rows, and its lead can be a loss on true labels.</summary>
    public NoisyVerdict WithdrawClaims() => this with
    {
        Scores = Scores?.Rmse is { } rmse ? Scores with { Rmse = new(rmse.Estimate) } : Scores,
        Summary = Summary with
        {
            Scores = [.. Summary.Scores.Select(score => score with { Lower = null, Upper = null })],
            AgainstConstant = Summary.AgainstConstant == ConstantComparison.Better ? null : Summary.AgainstConstant,
        },
    };

    /// <param name="fit">The model's columns; null if they are unknown.</param>
    public AnalysisResult AddTo(AnalysisResult result, TableFit? fit) => result with
    {
        Training = result.Training is { } training ? training with { TestRows = Scores?.Rows ?? 0, Summary = Summary } : null,
        Summary = result.Training is null ? Summary : null,
        Validation = Scores is null ? null : [new(ValidationResult.TestScheme, Scores)],
        Evidence = new ModelEvidence
        {
            Fit = fit is null ? null : fit with { Scores = Fit, Source = ColumnSource.Declaration }, OnData = Findings,
        },
        Warnings = Warning is null ? null : [Warning],
    };
}
