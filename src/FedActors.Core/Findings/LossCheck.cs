namespace FedActors.Core.Findings;

/// <summary>Tells from a finished run's losses whether its training overfitted, diverged or stopped too soon.</summary>
internal sealed class LossCheck
{
    private const int FallRoundsMin = 3, RiseRoundsMin = 12, WindowMax = 16, TestRowsMin = 20;

    // A loss is still falling if it is below this share of the loss a quarter of the run earlier.
    private const double FallingTrainLoss = 0.95, FallingHeldOutLoss = 0.98;

    // A loss has risen if it exceeds an earlier one both by this factor and by this amount.
    private const double RiseFactor = 1.5, RiseMin = 0.05;

    // An overfitted model's test loss is this multiple of its training loss, and the gap is this share of a constant's loss.
    private const double OverfitRatio = 3, OverfitGap = 0.05;

    // If every round is tested, this rise over the lowest test loss is enough.
    private const double OverfitRise = 1.1;

    private readonly ModelEvidence _evidence;
    private readonly RunOptions _run;
    private readonly RoundRecord _last;
    private readonly int _rounds, _quarter, _windowLength;
    private readonly RunEndReason? _endReason;

    // The last few rounds, and as many rounds a quarter and a half of the run earlier. The check compares means over these
    // windows, because the loss of a single round depends on which sites were selected.
    private readonly RoundMetrics[] _latest, _earlier, _earliest;

    public LossCheck(ModelEvidence evidence, RunOptions run, RoundRecord last)
    {
        _evidence = evidence;
        _run = run;
        _last = last;
        _rounds = last.Round.Value;
        _quarter = Math.Max(1, _rounds / 4);
        _windowLength = Math.Min(_quarter, WindowMax);
        _endReason = run.CreateRules().EndAfter(last)?.Reason;
        _latest = ReadWindow(quartersBack: 0);
        _earlier = ReadWindow(quartersBack: 1);
        _earliest = ReadWindow(quartersBack: 2);
    }

    /// <summary>Whether the exported model is from before the last quarter, so that the last losses say nothing of it.</summary>
    private bool ExportsEarlyModel => _last.Best?.Round.Value < _rounds - _quarter;

    /// <summary>Finds nothing if the run has disclosed no losses.</summary>
    public IEnumerable<Finding> FindProblems()
    {
        if (_last.Control is { AnnealsAfter: null, History: { } history } control)
        {
            // A loss that is still falling keeps giving better models. One that only recovers from a rise does not.
            bool hasStoppedWinning = _last.Best?.Round.Value < _rounds - Math.Max(FallRoundsMin, _quarter / 2);
            Finding?[] validated =
            [
                FindOverfitDespiteValidation(control),
                hasStoppedWinning ? null : FindFall(round => round.ValidationLoss, FallingHeldOutLoss),
                FindSilentSites(control, history.Sites),
            ];
            return validated.OfType<Finding>();
        }

        Finding?[] unvalidated =
        [
            _last.Control is { LacksValidation: true } ? new Finding.ValidationMissing() : null,
            FindProblemOfLastModel(),
        ];
        return unvalidated.OfType<Finding>();
    }

    private RoundMetrics[] ReadWindow(int quartersBack)
    {
        int first = _rounds - (quartersBack * _quarter) - _windowLength + 1;
        return first < 1 ? [] : [.. _evidence.ReadRounds(first, _windowLength)];
    }

    /// <summary>Validation prevents overfitting, unless the model was pretrained or a site has joined late.</summary>
    private Finding.Overfitted? FindOverfitDespiteValidation(TrainingControl control)
    {
        if (control.JoinedAt is null && _run.Automatic is not { IsPretrained: true })
        {
            return null;
        }

        return FindOverfit(_evidence.ReadRounds(_evidence.ExportedRound, _windowLength));
    }

    private Finding.ValidationIncomplete? FindSilentSites(TrainingControl control, IReadOnlyList<int> validating)
    {
        if (validating.Count >= ValidationPool.ManySites)
        {
            return null;
        }

        // Departed and excluded sites have findings of their own.
        IEnumerable<int> departed = _evidence.ListDeparted().Select(each => each.Site);
        int silent = control.Seen.Except(departed).Except(control.Excluded ?? []).Except(validating).Count();
        return silent == 0 ? null : new(silent, control.Seen.Count);
    }

    private Finding? FindProblemOfLastModel()
    {
        if (ExportsEarlyModel || _endReason == RunEndReason.NoImprovement)
        {
            return null;
        }

        // Until the global model has settled, each site's copy fits its own rows far better, although nothing has overfitted.
        bool hasSettled = _rounds >= FallRoundsMin && FindFall(round => round.EvaluatedLoss, FallingHeldOutLoss) is null;
        if (hasSettled && FindOverfit(_latest) is { } overfit)
        {
            return overfit;
        }

        double falling = _last.Metrics.EvaluatedLoss is null ? FallingTrainLoss : FallingHeldOutLoss;
        return FindRise() ?? FindFall(round => round.Loss, falling);
    }

    /// <summary>Compares the exported model's test loss with the training loss of the given rounds.</summary>
    private Finding.Overfitted? FindOverfit(IEnumerable<RoundMetrics> rounds)
    {
        // A user's code may train on another loss than the one that is scored.
        if (_run.Local.WantsMetrics || _evidence.Summary is not { Rows: >= TestRowsMin } summary)
        {
            return null;
        }

        if (FindTestLoss(summary) is not { } test || rounds.Average(round => round.TrainLoss) is not { } train)
        {
            return null;
        }

        bool isMultiple = test.Estimate > OverfitRatio * train;
        bool isWideGap = (test.Lower ?? test.Estimate) - train > OverfitGap * (test.Constant ?? 1);
        return isMultiple && isWideGap ? new(train, test.Estimate, IsAutomatic: _run.Automatic is not null) : null;
    }

    /// <summary>Returns the score on the scale of the training loss, which for a regression is the squared error.</summary>
    private static SummaryScore? FindTestLoss(ModelSummary summary)
    {
        if (summary.Find(SummaryMetric.Rmse) is not { } rmse)
        {
            return summary.Find(SummaryMetric.LogLoss);
        }

        return rmse with
        {
            Estimate = rmse.Estimate * rmse.Estimate, Lower = rmse.Lower * rmse.Lower, Constant = rmse.Constant * rmse.Constant,
        };
    }

    private Finding? FindRise()
    {
        if (_rounds < RiseRoundsMin)
        {
            return null;
        }

        if (FindLossRise() is { } rise)
        {
            return rise;
        }

        return FindTestLossRise();
    }

    private Finding.LossRose? FindLossRise()
    {
        if (_latest.Average(round => round.Loss) is not { } last
            || _earlier.Average(round => round.Loss) is not { } earlier
            || _earliest.Average(round => round.Loss) is not { } earliest)
        {
            return null;
        }

        // A loss that is not a number fails this comparison, and so counts as risen.
        double lowest = Math.Min(earlier, earliest);
        bool isSteady = last <= Math.Max(RiseFactor * lowest, lowest + RiseMin);
        return isSteady ? null : new(lowest, last);
    }

    private Finding.TestLossRose? FindTestLossRise()
    {
        RoundMetrics[] before = [.. _evidence.ReadRounds(1, _windowLength), .. _earlier, .. _earliest];
        RoundMetrics? best = before.MinBy(round => round.EvaluatedLoss);
        if (best is not { EvaluatedLoss: > 0 and double lowest } || _latest is not [.., { EvaluatedLoss: { } last }])
        {
            return null;
        }

        bool hasDiverged = _latest.All(round => round.EvaluatedLoss > OverfitRise * lowest && round.TrainLoss < best.TrainLoss);
        return hasDiverged ? new(lowest, last) : null;
    }

    private Finding.StillImproving? FindFall(Func<RoundMetrics, double?> readLoss, double ratio)
    {
        // More rounds would not have prevented a partial result.
        bool endedByItself = _endReason is RunEndReason.NoImprovement or RunEndReason.TargetReached;
        if (endedByItself || _evidence.PartialCause is not null || _rounds < FallRoundsMin || ExportsEarlyModel)
        {
            return null;
        }

        if (_latest.Average(readLoss) is not { } last || _earlier.Average(readLoss) is not (> 0 and double earlier))
        {
            return null;
        }

        return last < ratio * earlier ? new(Fall: 1 - (last / earlier), _quarter) : null;
    }
}
