namespace FedActors.Core.Training;

/// <summary>Decides whether training has reached its target or stopped improving.</summary>
internal static class StoppingCriteria
{
    /// <summary>Returns the reason why the run ends after this committed round, or null if it continues.</summary>
    public static (RunEndReason Reason, string Detail)? TargetMet(RunOptions options, RoundRecord record)
    {
        RoundMetrics metrics = record.Metrics;
        if (options.IsEvaluation)
        {
            return (RunEndReason.RoundsDone, "nothing was trained; the model was only evaluated");
        }

        if (options.TargetAccuracy is { } accuracy && metrics.EvaluatedAccuracy >= accuracy)
        {
            return (RunEndReason.TargetReached, $"accuracy {metrics.EvaluatedAccuracy:0.####} reached the target {accuracy:0.####}");
        }

        // The sites' losses are unverified. Use their median instead of their mean, so that one site cannot end the run.
        if (options.TargetLoss is { } loss && (metrics.EvaluatedLoss ?? metrics.LocalLossMedian) is { } reached && reached <= loss)
        {
            return (RunEndReason.TargetReached, $"loss {reached:0.####} reached the target {loss:0.####}");
        }

        if (options.Target is { } target && record.Best is { } leader && !leader.Goal.IsBetter(target, leader.Value))
        {
            return (RunEndReason.TargetReached, $"{leader.Goal.Name} {leader.Value:0.####} in round {leader.Round} reached the "
                + $"target {target:0.####}");
        }

        if (options.Patience > 0 && record.Best is { } best && best.Goal == options.Goal && record.Round.Value - best.Round.Value >= options.Patience)
        {
            return (RunEndReason.NoImprovement,
                $"{best.Goal.Name} has not improved for {record.Round.Value - best.Round.Value} rounds: the model of round "
                + $"{best.Round} is the best, with {best.Value:0.####}"
                + (metrics.EvaluatedLoss is null && metrics.Named.ValueOf(best.Goal.Name) is null
                    ? " (median across sites)" : ""));
        }

        return null;
    }
}
