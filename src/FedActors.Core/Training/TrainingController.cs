namespace FedActors.Core.Training;

/// <summary>
/// The decisions of automatic training: a pure function from the last record and a round's sums to the rates, the best model
/// and the end. Decision record 41 gives the reasons for the constants.
/// </summary>
internal sealed class TrainingController(RunOptions options)
{
    public const string NoValidation = "automatic training received no validation loss for several rounds, so it trains on "
        + "all rows for a fixed number of rounds and cannot notice overfitting. A site reports that loss if it has at least four "
        + "times node.policy.cell-min rows and allows test-loss without noise. Masks need three such sites, and no region";

    // Ratios of two validation losses.
    private const double Progress = 0.995, Overfit = 1.05, Diverged = 2;

    private const int PatienceMin = 15, PlateausMax = 3;

    // Among more sites than this, one newcomer makes no difference.
    private const int SeenMax = 200;

    // The size that is assumed for a site that withholds its own.
    private const long RowsUnknown = 1000;

    private readonly AutomaticTraining _may = options.Automatic!;

    /// <summary>Gives the round its tasks. A new site restarts the wait for the end.</summary>
    public RoundPlan Plan(RoundPlan plan, TrainingControl? control)
    {
        int done = plan.Round.Value - 1;
        control ??= new TrainingControl(0, 0, []) { AnnealsAfter = _may.WhyNotValidated is null ? null : 0 };

        // Under differential privacy, the sites' sizes and presence must not influence the model.
        PlannedSlot[] joined = options.Privacy is not null || options.Local.ExamplePrivacy is not null
            || control.Seen.Count >= SeenMax ? [] : [.. plan.Slots.ExceptBy(control.Seen, slot => slot.Client.Value)];
        if (joined.Length > 0)
        {
            long[] sizes = [.. joined.Select(slot => slot.ExamplesMax > 1 ? slot.ExamplesMax : RowsUnknown)];
            double squares = ((double)control.Rows * control.SiteRows) + sizes.Sum(size => (double)size * size);
            long rows = control.Rows + sizes.Sum();
            control = Refreshed(control, done) with
            {
                Rows = rows,
                SiteRows = (long)(squares / rows),
                Seen = [.. control.Seen.Concat(joined.Select(slot => slot.Client.Value)).Take(SeenMax)],
                JoinedAt = done > 0 ? done : null,
                AnnealsAfter = control.AnnealsAfter is not null && _may.ChoosesEnd ? done : control.AnnealsAfter,
            };
        }

        LocalTraining local = new AutomaticRound(options, control, plan.Round.Value).Local;
        PlannedSlot Sized(PlannedSlot slot) => slot.Local is not { } own ? slot : slot with
        {
            Local = local with { BatchSize = own.BatchSize, StepsMax = Math.Min(own.StepsMax, local.StepsOn(slot.ExamplesMax)) },
        };
        return plan with { Control = control, Local = local, Slots = [.. plan.Slots.Select(Sized)] };
    }

    /// <summary>Adds the validation loss, the best model and the next decisions to a round's record.</summary>
    /// <param name="best">The best model before this round.</param>
    public RoundRecord Decide(RoundRecord record, RoundPlan plan, BestModel? best, ValidationSum[] parts, CloseResult result)
    {
        int round = plan.Round.Value;
        TrainingControl control = plan.Control! with { Gain = result.Gain ?? 1, Pending = null };
        RoundMetrics metrics = record.Metrics;
        if (control.AnnealsAfter is null)
        {
            ValidationSum sum = ValidationPool.Add(plan.Control!, parts, plan.Slots.Count, out bool isComplete);
            if (!isComplete)
            {
                control = control with { Pending = sum };
            }
            else if (sum.Sites.Count == 0 && control.Plateaus > 0)
            {
                // The loss had already stopped falling, so the best model is worth more than further blind training.
                control = control with { Plateaus = Math.Min(PlateausMax, control.Plateaus + 1) };
            }
            else if (sum.Sites.Count == 0)
            {
                control = control with { AnnealsAfter = round, LacksValidation = true };
                metrics = metrics with { Problem = NamedMetrics.Join(metrics.Problem, NoValidation) };
            }
            else
            {
                double loss = sum.Total / sum.Weight;
                control = Follow(Rebased(control, sum.Sites, loss, round), loss, round, sum.Rounds, result.Dimension);
                metrics = metrics with { ValidationLoss = loss };
                best = round == 1 || (best is not null && loss > control.History!.Best) ? best
                    : new(ModelMeasure.Named, new RoundNumber(round - 1), plan.Model, loss) { Metric = MetricGoal.Validation };
            }
        }

        bool hasSlowed = control is not { AnnealsAfter: null, Plateaus: 0 }
            || (control.Pending is null && control.WaitsSince < round);
        if (hasSlowed && _may.ChoosesWaiting && !control.AwaitsAll)
        {
            // So far, a slow site has validated other models than the rest, and their pooled loss may be out of any model's
            // reach.
            bool wasAhead = record.Accepted.Any(update => update.Key.Round != plan.Round);
            control = control with { AwaitsAll = true, JoinedAt = wasAhead ? round : control.JoinedAt };
        }

        // A run that is cut off while it improves exports its last model, which no site has validated yet.
        bool keepsLast = control.AnnealsAfter is not null || StoppingCriteria.TargetMet(options, record) is not null
            || (round >= options.RoundsMax && control.History?.Last <= control.History?.Best);
        return record with
        {
            Control = control, Metrics = metrics, Best = options.Goal is not null ? record.Best : keepsLast ? null : best,
        };
    }

    /// <summary>Returns why the run ends after this record, or null if it continues.</summary>
    public (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) => record.Control switch
    {
        _ when !_may.ChoosesEnd => null,
        { AnnealsAfter: null, Plateaus: >= PlateausMax } => (RunEndReason.NoImprovement,
            "the validation loss has stopped falling, also at lower learning rates"
            + (record.Best is { } best ? $"; the model of round {best.Round} is the best" : "")),
        { AnnealsAfter: { } from } control
            when record.Round.Value >= new AutomaticRound(options, control, record.Round.Value).LastRound =>
            control is { LacksValidation: false, History: not null }
                ? 2 * from >= options.RoundsMax ? null : (RunEndReason.NoImprovement,
                    "the validation loss had stopped falling, and the model was then fitted to the validation rows too")
                : (RunEndReason.RoundsDone, $"the {record.Round} rounds of a run without validation rows are committed"),
        _ => null,
    };

    private static TrainingControl Refreshed(TrainingControl control, int round) =>
        control with { Rate = Math.Min(1, control.Rate * (1 << control.Plateaus)), Plateaus = 0, WaitsSince = round };

    /// <summary>Makes the earlier losses comparable with one that other sites have reported.</summary>
    private static TrainingControl Rebased(TrainingControl control, IReadOnlyList<int> sites, double loss, int round)
    {
        if (control.History is not { } past)
        {
            return control with { History = new([.. sites.Take(SeenMax)], [], loss, loss, loss, loss) };
        }

        int[] known = [.. past.Sites.Union(past.Absent)];
        bool hasNew = known.Length < SeenMax && sites.Except(known).Any();
        if (!hasNew && (sites.SequenceEqual(past.Sites) || Math.Min(sites.Count, past.Sites.Count) >= ValidationPool.ManySites))
        {
            return control;
        }

        // The change of sites is taken to explain the whole difference from the last loss.
        double shift = past.Last > 0 ? loss / past.Last : 1;
        double Shifted(double earlier) => earlier >= past.Last ? loss : earlier * shift;
        return (hasNew ? Refreshed(control, round) with { JoinedAt = round } : control) with
        {
            History = past with
            {
                Sites = [.. sites.Take(SeenMax)], Absent = [.. known.Except(sites).Order().Take(SeenMax)],
                Best = Shifted(past.Best), Mark = Shifted(past.Mark),
            },
        };
    }

    /// <param name="took">The rounds that it took to pool this loss.</param>
    private TrainingControl Follow(TrainingControl control, double loss, int round, int took, int dimension)
    {
        ValidationHistory past = control.History!;

        // Neither the initial model nor one that has hardly learnt from a new site may stay the best.
        bool isEarly = round <= 2 || round - control.JoinedAt <= PatienceMin;

        // If the classes can be separated, the loss falls for ever. A user's network has costly rounds and no weight decay.
        double least = past.First * (_may.Family == ModelFamily.Own ? 5e-3 : 1e-4);
        bool hasFallen = isEarly || loss < Math.Min(Progress * past.Mark, past.Mark - least);
        double best = isEarly ? loss : Math.Min(past.Best, loss);
        control = control with { History = past with { Last = loss, Best = best, Mark = hasFallen ? loss : past.Mark } };

        // A lower rate shows its effect at once, whereas noise can hide slow progress at the full rate for long.
        int patience = Math.Max(Math.Max(PatienceMin, 3 * took), control.WaitsSince / (control.Rate < 1 ? 8 : 2));
        bool isFlat = !hasFallen && round - control.WaitsSince >= patience;

        // With ten rows for each coefficient, a rising loss is the noise of the validation rows. With fewer, it must have
        // risen by more than a few badly predicted rows can explain.
        bool overfits = Math.Min(loss, past.Last) > Overfit * best && (!_may.IsLinear
            || (10L * dimension > control.Rows && ((loss / best) - 1) * control.Rows / AutomaticTask.Folds > 15));
        if (_may is { IsLinear: true, ChoosesOptimizer: true } && !overfits && (isFlat || 2 * round >= options.RoundsMax))
        {
            return Refreshed(control, round) with { AnnealsAfter = round };
        }

        return hasFallen ? control with { Plateaus = 0, WaitsSince = round }
            : isFlat ? control with
            {
                Rate = control.Plateaus < PlateausMax ? Lowered(control.Rate) : control.Rate,
                Decay = Math.Min(64, control.Decay * (overfits ? 3 : 1)),
                Plateaus = Math.Min(PlateausMax, control.Plateaus + 1),
                WaitsSince = round,
            }
            : loss > Diverged * Math.Max(past.First, best) && loss > Overfit * past.Last
                ? control with { Rate = Lowered(control.Rate) }
            : control;
    }

    private static double Lowered(double rate) => Math.Max(rate / 2, 1.0 / 256);
}
