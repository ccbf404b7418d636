namespace FedActors.Core.Training;

/// <summary>Small steps after short tasks, which suit any sites. They fall back to a lower rate.</summary>
internal sealed class ShortSteps(RunOptions options) : StepKind(options)
{
    // The ratio of a validation loss to the first.
    private const double Diverged = 2;

    public override (RunEndReason Reason, string Detail)? EndAfter(TrainingControl control, int round, string kept) =>
        control.PhaseIn(round) switch
        {
            AutomaticPhase.Done =>
                (RunEndReason.NoImprovement, $"the validation loss has stopped falling, also at lower learning rates{kept}"),
            AutomaticPhase.Annealing when HasWaitedInVain(control, round) =>
                (RunEndReason.NoImprovement, $"the fit had converged before a site left{kept}"),
            AutomaticPhase.Annealing => EndAnnealing(control, round, kept),
            _ => null,
        };

    protected override TrainingControl FollowTrend(TrainingControl control, LossTrend trend, int round)
    {
        // A lower rate shows its effect at once, whereas noise can hide slow progress at the full rate for long.
        int patience = Math.Max(Math.Max(PatienceMin, 3 * trend.Sum.Rounds), control.WaitsSince / (control.Rate < 1 ? 8 : 2));
        bool hasStalled = !trend.HasFallen && round - control.WaitsSince >= patience;
        if (MayFitAllRows(control) && !trend.Overfits && (hasStalled || 2 * round >= Options.RoundsMax))
        {
            return control.Anneal(round);
        }

        if (trend.HasFallen)
        {
            return control.Improve(round);
        }

        if (hasStalled)
        {
            return control.Settle(round, trend.Overfits);
        }

        (ValidationHistory past, double loss) = (trend.Past, trend.Sum.Loss);
        bool diverges = loss > Diverged * Math.Max(past.First, past.Best) && loss > Overfit * past.Last;
        return diverges ? control.HalveRate() : control;
    }

    /// <summary>The last model of all sites is exported unless the absent one returns, so further rounds would be idle.</summary>
    private static bool HasWaitedInVain(TrainingControl control, int round) =>
        control is { Convex.Fallback.Cause: FallbackCause.AbsentSites, Handovers: null, LacksValidation: false }
        && round - control.LeftWhileAnnealing >= PatienceMin;

    private (RunEndReason, string)? EndAnnealing(TrainingControl control, int round, string kept)
    {
        if (round < new AutomaticRound(Options, control, round).LastRound)
        {
            return null;
        }

        if (control.LacksValidation || control.History is null)
        {
            return (RunEndReason.RoundsDone, $"the {round} rounds of a run without validation rows are committed");
        }

        bool wasOutOfRounds = 2 * control.AnnealsAfter >= Options.RoundsMax;
        return wasOutOfRounds ? null : (RunEndReason.NoImprovement,
            $"the validation loss had stopped falling, and the model was then fitted to the validation rows too{kept}");
    }
}
