namespace FedActors.Reports.Views;

/// <summary>How good a training run's exported model is, and what its users must be warned of.</summary>
/// <param name="Scores">The scores on the pooled test rows; null until they are final, and if there are no test rows.</param>
/// <param name="Findings">Empty until the scores are final.</param>
/// <param name="Leak">The finding of a leak. It is also raised early, so that a user can stop the run.</param>
/// <param name="Approximate">A note that a regression only approximates the pooled fit; null for other models.</param>
internal sealed record ModelResult(ModelSummary? Scores, IReadOnlyList<Finding> Findings, LeakWarning? Leak, string? Approximate)
{
    private const string NoLosses = "The rounds disclosed no losses, so overfitting and an early end could not be checked.";

    /// <inheritdoc cref="ModelSummary.Question"/>
    public string? Question { get; private init; }

    /// <param name="partialCause">Why the run was cut short, or null.</param>
    public static ModelResult Assess(ModelFacts model, RunEndReason? partialCause)
    {
        LeakWarning? leak = Finding.LabelLeak.Find(model.Evidence).FirstOrDefault()?.ToWarning();
        string? approximate = Approximation.Of(model.Card);
        if (!model.IsFinal)
        {
            return new ModelResult(Scores: null, Findings: [], leak, approximate);
        }

        ModelEvidence evidence = model.Evidence with { PartialCause = partialCause };
        ModelSummary? scores = LacksLosses(evidence) ? evidence.Summary?.WithNote(NoLosses) : evidence.Summary;
        if (scores is not null)
        {
            scores = AllowForUnits(scores, evidence) with { Importance = model.ListImportance() };

            // The rules keep the intervals of independent rows, because those of the worst case would hide overfitting.
            evidence = evidence with { Summary = evidence.Summary! with { Groups = scores.Groups } };
        }

        // An experiment may spoil its sites on purpose, and only a table has settings that can answer.
        Finding[] findings = Finding.FindAll(evidence);
        bool asks = evidence.HasRealSites && model.Card.Schema is { Picture: null };
        return new ModelResult(scores, findings, leak, approximate) { Question = asks ? Finding.Ask(findings) : null };
    }

    /// <summary>Returns the scores and the findings in the form that JSON has and <see cref="SummaryText"/> words.</summary>
    public ModelSummary? RenderSummary() =>
        ModelSummary.AddFindings(Scores, Findings) is { } summary ? summary with { Question = Question } : null;

    /// <summary>Sites that train in rounds report no sums by group or time, so the intervals assume the worst.</summary>
    private static ModelSummary AllowForUnits(ModelSummary scores, ModelEvidence evidence)
    {
        if (evidence.IsInTimeOrder)
        {
            SummaryScore[] bare = [.. scores.Scores.Select(score => score with { Lower = null, Upper = null })];
            return (scores with { Scores = bare }).WithNote(
                "There are no intervals, because neighbouring times have similar errors. "
                + "The models auto and trees allow for that.");
        }

        return evidence.GroupSize > 1 && scores.Rows is { } rows
            ? UnitTotals.Bound(rows, evidence.GroupSize).Apply(scores)
            : scores;
    }

    private static bool LacksLosses(ModelEvidence evidence) =>
        evidence.Run is { IsEvaluation: false } && evidence.Last is { Metrics.Loss: null, Control: null or { History: null } };
}
