namespace FedActors.Core.Training;

/// <summary>
/// A way in which automatic training moves the model. Each kind follows the loss, ends the run and falls back in its own way.
/// Decision records 41 and 71 give the reasons for the constants.
/// </summary>
internal abstract class StepKind(RunOptions options)
{
    public const int PatienceMin = 15;

    // Ratios of two validation losses.
    public const double Overfit = 1.05;
    private const double NearlySeparated = 0.1;

    protected RunOptions Options => options;

    protected AutomaticTraining May => options.Automatic!;

    /// <summary>The ratio of two validation losses that counts as a fall.</summary>
    protected virtual double Progress => 0.995;

    /// <summary>Checks before a round that it may take this kind of step, and falls back otherwise.</summary>
    /// <param name="asksAll">Whether the round asks all sites instead of a sample.</param>
    public virtual TrainingControl Plan(TrainingControl control, int round, bool asksAll) => control;

    /// <summary>Adds the outcome of the server's step to the decisions.</summary>
    public virtual TrainingControl RecordStep(TrainingControl control, RoundRecord record, RoundPlan plan, CloseResult result) =>
        control;

    /// <summary>Whether the model that the closed round started from may teach or be exported. Ask the plan's kind.</summary>
    public virtual bool Accepts(CloseResult result) => true;

    /// <summary>Adds a complete validation loss to the history, and moves to the phase that its course calls for.</summary>
    public TrainingControl FollowLoss(TrainingControl control, ValidationSum sum, int round, int dimension)
    {
        ValidationHistory past = control.History!;
        var trend = new LossTrend(past, sum, HasFallen(control, sum.Loss, round), Overfits(control, sum.Loss, dimension));
        ValidationHistory next = past with { Last = sum.Loss, Mark = trend.HasFallen ? sum.Loss : past.Mark };
        return FollowTrend(control with { History = next }, trend, round);
    }

    /// <summary>Returns why the run ends after this round, or null if it continues.</summary>
    /// <param name="kept">The clauses that close the explanation.</param>
    public abstract (RunEndReason Reason, string Detail)? EndAfter(TrainingControl control, int round, string kept);

    protected abstract TrainingControl FollowTrend(TrainingControl control, LossTrend trend, int round);

    /// <summary>A linear model ends at the optimum of the present sites' rows, unless that would forget the others.</summary>
    protected bool MayFitAllRows(TrainingControl control) =>
        May is { IsLinear: true, ChoosesOptimizer: true }
        && !control.KeepsModelOfAbsentSite && control.Protection?.Classes is null;

    private bool HasFallen(TrainingControl control, double loss, int round)
    {
        ValidationHistory past = control.History!;

        // If the classes can be separated, the loss falls for ever. A user's network has costly rounds and no weight decay, and
        // a class that only a teacher preserves slowly drifts away while the others grow more confident.
        bool erodesClass = control.Protection?.Classes is not null && past.Best < NearlySeparated * past.First;
        double least = past.First * (May.Family == ModelFamily.Own || erodesClass ? 5e-3 : 1e-4);
        return control.PhaseIn(round) switch
        {
            AutomaticPhase.CatchingUp => true,
            AutomaticPhase.Protecting when control.IsForgetting || control.Returns >= Attendance.ReturnsMax => false,
            _ => round <= 2 || loss < Math.Min(Progress * past.Mark, past.Mark - least),
        };
    }

    private bool Overfits(TrainingControl control, double loss, int dimension)
    {
        ValidationHistory past = control.History!;

        // A trained layer is worse than a fitted one without any overfitting.
        if (Math.Min(loss, past.Last) <= Overfit * past.Best || control.Evidence?.Winner is { IsFitted: true })
        {
            return false;
        }

        // With ten rows for each coefficient, a rising loss is the noise of the validation rows. With fewer, it must have
        // risen by more than a few badly predicted rows can explain.
        return !May.IsLinear
            || (10L * dimension > control.Rows && ((loss / past.Best) - 1) * control.Rows / AutomaticTask.Folds > 15);
    }

    /// <param name="Past">The history before the sum.</param>
    protected sealed record LossTrend(ValidationHistory Past, ValidationSum Sum, bool HasFallen, bool Overfits);
}
