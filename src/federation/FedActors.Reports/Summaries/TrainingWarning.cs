namespace FedActors.Reports.Summaries;

/// <summary>Judges a finished run's training from its losses: whether it overfitted, diverged or stopped too soon.</summary>
internal static class TrainingWarning
{
    private const int FallRoundsMin = 3, RiseRoundsMin = 12, WindowMax = 16, TestRowsMin = 20;
    private const double StillFalls = 0.95, StillFallsHeldOut = 0.98, Rose = 1.5, RoseMin = 0.05;

    // An overfitted model's test loss is this multiple of its training loss, and the gap is this share of a constant's loss.
    private const double OverfitRatio = 3, OverfitGap = 0.05;

    // If every round is tested, this rise over the lowest test loss is enough.
    private const double OverfitRise = 1.1;

    /// <summary>Returns the warning, or null if nothing is wrong or the run has disclosed no losses.</summary>
    /// <param name="read">Returns the metrics of some rounds, given the first round and their number.</param>
    /// <param name="test">The exported model's scores; null if there are none.</param>
    /// <param name="isPartial">Whether the run was cut short, which more rounds would not have prevented.</param>
    public static string? Of(
        RunOptions run, RoundRecord last, Func<int, int, IEnumerable<RoundMetrics>> read, ModelSummary? test,
        bool isPartial = false)
    {
        // Compare means, because the loss of a single round depends on which sites were selected.
        int rounds = last.Round.Value, quarter = Math.Max(1, rounds / 4), window = Math.Min(quarter, WindowMax);
        RoundMetrics[][] windows = [.. Enumerable.Range(0, Math.Min(3, rounds))
            .Select(back => read(rounds - (back * quarter) - window + 1, window).ToArray())];
        double?[] Means(Func<RoundMetrics, double?> loss) => [.. windows.Select(each => each.Average(loss))];

        RunEndReason? end = run.CreateRules().EndAfter(last)?.Reason;
        bool mayBeEarly = !isPartial && rounds >= FallRoundsMin
            && end is not (RunEndReason.NoImprovement or RunEndReason.TargetReached);
        bool keepsEarlier = last.Best?.Round.Value < rounds - quarter;
        if (last.Control is { AnnealsAfter: null, History: { } history })
        {
            // Departed and excluded sites have findings of their own.
            IEnumerable<int> present = last.Control.Seen.Except(CoverageFindings.ListDeparted(last).Select(each => each.Site))
                .Except(last.Control.Excluded ?? []);
            int silent = history.Sites.Count >= ValidationPool.ManySites ? 0 : present.Except(history.Sites).Count();
            return NamedMetrics.Join(
                last.Control.JoinedAt is null && run.Automatic is not { IsPretrained: true } ? null
                    : Overfit(read(last.Best?.Round.Value ?? rounds, window).Average(each => each.TrainLoss), test, run),
                mayBeEarly && !keepsEarlier ? Falling(Means(each => each.ValidationLoss), StillFallsHeldOut, quarter) : null,
                silent == 0 ? null
                    : $"{silent} of {last.Control.Seen.Count} sites reported no validation loss at the end, so the "
                    + "other sites' rows chose the model. A site reports none if it is absent or runs an earlier release; "
                    + "otherwise its node's log has the reason.");
        }

        double?[] losses = Means(each => each.Loss);
        double falls = last.Metrics.EvaluatedLoss is null ? StillFalls : StillFallsHeldOut;
        return NamedMetrics.Join(
            last.Control is { LacksValidation: true } ? $"{TrainingController.NoValidation}." : null,
            keepsEarlier || end == RunEndReason.NoImprovement ? null : Overfit(Means(each => each.TrainLoss)[0], test, run)
                ?? (rounds < RiseRoundsMin ? null
                    : Rising(losses) ?? Overfit([[.. read(1, window)], .. windows[1..]], windows[0]))
                ?? (mayBeEarly ? Falling(losses, falls, quarter) : null));
    }

    private static string? Overfit(RoundMetrics[][] earlier, RoundMetrics[] latest) =>
        earlier.SelectMany(each => each).MinBy(each => each.EvaluatedLoss) is { EvaluatedLoss: > 0 and var lowest } best
        && latest.All(each => each.EvaluatedLoss > OverfitRise * lowest && each.TrainLoss < best.TrainLoss)
        && latest is [.., var last]
            ? $"the model has overfitted: its test loss rose from {Figures.Loss(lowest)} to {Figures.Loss(last.EvaluatedLoss)} "
                + "while its training loss fell. Train less, or let training.automatic keep the best model."
            : null;

    private static string? Overfit(double? train, ModelSummary? test, RunOptions run)
    {
        SummaryScore? score = test?.Find(SummaryMetric.Rmse) ?? test?.Find(SummaryMetric.LogLoss);
        double? AsLoss(double? value) => score?.Metric == SummaryMetric.Rmse ? value * value : value;
        (double? loss, double? lower, double constant) =
            (AsLoss(score?.Estimate), AsLoss(score?.Lower), AsLoss(score?.Constant) ?? 1);

        // A user's code may train on another loss than the one that is scored.
        return !run.Local.WantsMetrics && test?.Rows >= TestRowsMin && loss > OverfitRatio * train
            && (lower ?? loss) - train > OverfitGap * constant
            ? $"the model has overfitted: its loss is {Figures.Loss(train)} while each site trains on its own rows, but "
                + $"{Figures.Loss(loss)} on the test rows. "
                + (run.Automatic is null ? "Start afresh with training.automatic = true, or train less."
                    : "Train less, or use a smaller model.")
            : null;
    }

    private static string? Rising(double?[] losses) => losses is [{ } last, { } before, { } earlier]
        && Math.Min(before, earlier) is var least && !(last <= Math.Max(Rose * least, least + RoseMin))
        ? $"the loss rose from {Figures.Loss(least)} to {Figures.Loss(last)}: either the learning rate is too high (lower "
            + "training.learning-rate) or the model is overfitting (training.automatic keeps the best model)."
        : null;

    private static string? Falling(double?[] losses, double ratio, int rounds) =>
        losses is [{ } last, > 0 and var before, ..] && last < ratio * before
            ? $"the model was still improving: its loss was still falling, by {Figures.Percent(1 - (last / before))} in the last "
                + $"{(rounds == 1 ? "round" : $"{rounds} rounds")}. Raise run.rounds, or the budget that ended the run."
            : null;
}
