namespace FedActors.Core.Training;

/// <summary>Small steps after short tasks, which suit any sites. They fall back to a lower rate.</summary>
internal sealed class ShortSteps(RunOptions options) : StepKind(options)
{
    // The ratio of a validation loss to the first.
    private const double Diverged = 2;

    private const int SmallTableRowsMax = 2500;

    public override (RunEndReason Reason, string Detail)? EndAfter(TrainingControl control, int round, string kept) =>
        control.PhaseIn(round) switch
        {
            AutomaticPhase.Done when HasPeakedEarly(control, round) =>
                (RunEndReason.NoImprovement, $"the validation loss has stopped falling{kept}"),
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
            control = control.Settle(round, trend.Overfits);
            return HasPeakedEarly(control, round) ? control with { Plateaus = AutomaticPhases.PlateausMax } : control;
        }

        (ValidationHistory past, double loss) = (trend.Past, trend.Sum.Loss);
        bool diverges = loss > Diverged * Math.Max(past.First, past.Best) && loss > Overfit * past.Last;
        return diverges ? control.HalveRate() : control;
    }

    /// <summary>The last model of all sites is exported unless the absent one returns, so further rounds would be idle.</summary>
    private static bool HasWaitedInVain(TrainingControl control, int round) =>
        control is { Convex.Fallback.Cause: FallbackCause.AbsentSites, Handovers: null, LacksValidation: false }
        && round - control.LeftWhileAnnealing >= PatienceMin;

    /// <summary>
    /// Whether a stall in this round shows that a dense network has learnt a small table within two waits. Lower rates would
    /// nearly double the run, for less than so few validation rows can measure. An earlier stall may be a swing of the start.
    /// </summary>
    private bool HasPeakedEarly(TrainingControl control, int round) =>
        May is { Family: ModelFamily.Network, SumsGradients: true, ChoosesEnd: true }
        && control is { Rows: <= SmallTableRowsMax, JoinedAt: null, Missing: null }
        && round - PatienceMin is > PatienceMin and <= 2 * PatienceMin;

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
