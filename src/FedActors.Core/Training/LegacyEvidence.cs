namespace FedActors.Core.Training;

/// <summary>Continues a run whose last record is from release 0.6.0, which kept only its best model's pooled loss.</summary>
internal static class LegacyEvidence
{
    public static TrainingControl Import(TrainingControl control, BestModel? best)
    {
        if (control is not { Evidence: null, AnnealsAfter: null, History: { } past } || best?.Goal != MetricGoal.Validation)
        {
            return control;
        }

        var latest = new ValidationScore(past.Sites, past.Last * control.Rows, control.Rows);
        ValidationScore present = latest with { Total = past.Best * control.Rows };
        ValidationScore[] scores = past.Guard is { } guard
            ? [new(guard.Sites, guard.Loss * control.Rows, control.Rows), present with { IsStandIn = true }]
            : [present];
        var finalist = new Finalist(best.Round.Value, best.Model, scores) { PrecedesOverfitting = past.Margin is not null };
        return control with
        {
            Evidence = new([finalist], [latest]) { WinnerRound = finalist.Round },
            History = past with { Weight = null, Margin = null, Guard = null },
        };
    }
}
