namespace FedActors.Core.Training;

/// <summary>
/// Decides in which rounds the sites send class sums instead of updates, so that the last layer is fitted to all classes at once.
/// Decision record 115 gives the reasons.
/// </summary>
/// <param name="capabilitiesOf">Returns what a connected site has stated.</param>
internal sealed class LastLayerPlanner(RunOptions options, Func<ClientId, Capabilities?> capabilitiesOf)
{
    private const int FirstRound = 2, SeriesRoundsMax = 4, FailuresMax = 6;

    // A fit takes one of this many rounds, or this share of the rounds so far. Each failure doubles the distance.
    private const int IntervalMin = 5;
    private const double IntervalShare = 1.0 / 8;

    // Two losses that differ by this share of the first one are equal.
    private const double NegligibleShare = 0.005;

    /// <summary>The last round that leaves another one to validate the fit.</summary>
    private int LastChance => options.RoundsMax - 1;

    /// <summary>Noise and clipping would ruin the sums, and a rule or a stated strategy would take them for updates.</summary>
    private bool IsAllowed => options is
    {
        Automatic: { FitsLastLayer: true, WhyNotValidated: null, ChoosesOptimizer: true }, Shape: not null, Rule: null,
        Privacy: null, Local.ExamplePrivacy: null, ClipNorm: 0, UpdateValueMax: >= SumsLayout.ValueMax,
    };

    /// <summary>Begins, continues or ends a series of rounds that ask for sums.</summary>
    /// <param name="asksAll">Whether the round asks all sites instead of a sample.</param>
    /// <param name="areSumsNeeded">Whether training alone would not teach the model every site's rows.</param>
    public TrainingControl Plan(TrainingControl control, RoundPlan plan, bool asksAll, bool areSumsNeeded)
    {
        if (control.LastLayer?.OnlyValidatesIn(plan.Round.Value) == true)
        {
            return control;
        }

        if (!IsAllowed || !asksAll || (!areSumsNeeded && control.LastLayer is null))
        {
            return control with { LastLayer = control.LastLayer is { } idle ? idle with { Series = null } : null };
        }

        // The sum of a class's only holder is that site's own, and sums of different cohorts reveal their difference.
        Capabilities?[] sites = [.. plan.Slots.Select(slot => capabilitiesOf(slot.Client))];
        bool lacksConsent = sites.Any(site => site is not { SendsClassSums: true });
        LayerFitting fitting = (control.LastLayer ?? new LayerFitting(Due: FirstRound)) with { LacksConsent = lacksConsent };
        bool hasStoppedFalling = plan.Round.Value - control.WaitsSince > IntervalMin;
        fitting = fitting with { AwaitsHolders = lacksConsent && (fitting.AwaitsHolders || hasStoppedFalling) };
        if (lacksConsent || !MayAsk(control, plan))
        {
            return control with { LastLayer = fitting with { Series = null } };
        }

        int round = plan.Round.Value;
        IEnumerable<int> listed = sites.SelectMany(site => site!.Classes ?? []);
        int[] held = [.. listed.Where(label => label is >= 0 and < Capabilities.ClassesMax).Distinct()];
        int summed = fitting.OnlyValidatesIn(fitting.SummedIn) ? fitting.SummedIn - 1 : fitting.SummedIn;
        bool hasNewcomer = control.ArrivedAt > Math.Max(summed, control.Return?.Round ?? 0);
        if (hasNewcomer && ChooseReturn(control, fitting, held, round) is { } back)
        {
            return control with { LastLayer = fitting with { Series = null }, Return = back };
        }

        SumSeries? series = hasNewcomer ? null : fitting.Series;
        series ??= Begin(control, hasNewcomer ? fitting with { Due = round } : fitting, held, round);
        bool hasLayer = series is not null && FindLayer(fitting, series) is not null;
        return control with { LastLayer = fitting with { Series = hasLayer ? series : null } };
    }

    /// <summary>Returns the round's task, which trains unless a series is running or a fit awaits its validation.</summary>
    public LocalTraining Ask(TrainingControl control, int round, LocalTraining local)
    {
        if (control.LastLayer is not { } fitting)
        {
            return local;
        }

        AutomaticTask usual = local.Automatic!;
        bool onlyValidates = fitting.OnlyValidatesIn(round);
        if ((onlyValidates ? fitting.Last!.Series : fitting.Series) is not { } series)
        {
            bool repeats = options.HidesUpdates && fitting.SummedIn == round - 1 && fitting.Last?.Round != round - 1;
            return local with { Automatic = usual with { RepeatsModel = repeats } };
        }

        var sums = new ClassSumsTask(FindLayer(fitting, series)!.Weights.Name, fitting.Scale) { OnlyValidates = onlyValidates };
        return local with
        {
            StepsMax = 0, Epochs = 1, Compression = UpdateCompression.None,
            Automatic = new(Validates: true, MayLowerRate: false)
            {
                Sums = sums, Protection = usual.Protection, PrefersOwnStatistics = usual.PrefersOwnStatistics,
                ComparesStatistics = usual.PrefersOwnStatistics,
            },
        };
    }

    /// <summary>Notes what a closed round has shown of the sites' optimiser, or what its sums have led to.</summary>
    public TrainingControl Record(TrainingControl control, RoundPlan plan, CloseResult result)
    {
        if (!plan.AsksForSums)
        {
            return control with { TrainsOnFits = 2 * plan.Notes.Count(note => note.IsAdaptive) > plan.Notes.Count };
        }

        int round = plan.Round.Value;
        LayerFitting fitting = control.LastLayer! with { SummedIn = round };
        if (result.Sums is not { } outcome || fitting.Series is not { } series)
        {
            return control with { LastLayer = fitting };
        }

        Sha256Digest? trained = control.TrainsOnFits ? null : plan.Model;
        bool hasTime = round + 1 - series.Began < SeriesRoundsMax, awaitsSite = plan.Counted.Count < plan.Slots.Count;
        return control with
        {
            LastLayer = outcome switch
            {
                SumsOutcome.Fitted fitted => Schedule(control, fitting, round) with
                {
                    Last = new LayerFit(series with { Sums = fitted.Sums }, round, result.NextModel, trained),
                    Scale = fitted.Scale,
                },
                SumsOutcome.Empty when fitting.Last is null => fitting with { Rejected = fitting.Rejected + 1 },
                SumsOutcome.Misscaled misscaled when hasTime => fitting with { Scale = misscaled.Scale },
                SumsOutcome.Incomplete part when hasTime && awaitsSite =>
                    fitting with { Series = series with { Sums = part.Sums } },
                _ => Schedule(control, fitting with { Failures = fitting.Failures + 1 }, round),
            },
        };
    }

    /// <summary>Compares a fitted layer with the trained one that it has replaced, on the sites that have scored both.</summary>
    /// <param name="model">The model that the round has scored.</param>
    public TrainingControl Judge(TrainingControl control, Finalist model)
    {
        IReadOnlyList<ValidationScore> latest = control.Evidence?.Latest ?? [];
        ValidationScore[] trained = [.. latest.Where(score => model.FindScore(score.Sites) is not null)];
        if (!model.IsFitted || trained is [])
        {
            return control;
        }

        LayerFitting fitting = control.LastLayer!;
        double negligible = NegligibleShare * (control.History?.First ?? 0);
        (double before, double after) = (ValidationScore.Pool(trained), Election.PoolOn(model, trained));

        // A fit from which nobody trains is worth its rounds only if it wins.
        double lossMax = control.TrainsOnFits ? (StepKind.Overfit * before) + negligible : before - negligible;
        int failures = after > lossMax ? fitting.Failures + 1 : 0;
        LayerFitting judged = Schedule(control, fitting with { Failures = failures }, model.Round);

        // The round may itself have asked for a newcomer's sums.
        return control with { LastLayer = judged with { Series = fitting.Series } };
    }

    private LayerFitting Schedule(TrainingControl control, LayerFitting fitting, int round)
    {
        int roundsOfFit = control.TrainsOnFits ? 1 : 2;
        double usual = roundsOfFit * Math.Max(IntervalMin, IntervalShare * round);
        double interval = Math.ScaleB(usual, Math.Min(fitting.Failures, FailuresMax));
        int due = (int)Math.Min(int.MaxValue, round + interval);

        // A fit that has helped is repeated on the last features, if any training lies between.
        bool endsWithFit = fitting.Failures == 0 && round + roundsOfFit < LastChance;
        return fitting with { Series = null, Due = endsWithFit ? Math.Min(due, LastChance) : due };
    }

    private bool MayAsk(TrainingControl control, RoundPlan plan)
    {
        int round = plan.Round.Value;
        bool isSteady = control is { AnnealsAfter: null, Handovers: null, Excluded: null, TakesLongTasks: false };
        return isSteady && round >= FirstRound && round <= LastChance && !plan.HasRegion;
    }

    private SumSeries? Begin(TrainingControl control, LayerFitting fitting, int[] held, int round)
    {
        int[] classes = [.. held.Union(control.Classes ?? []).Order()];
        if (control.Return is { Cause: ReturnCause.AbsentClasses } back && back.Round == round - 1)
        {
            return new SumSeries(round, classes, fitting.Last!.Series.Sums);
        }

        // The same sites would give the same fit again if nothing but the last layer is trained.
        bool repeats = options.Shape!.Tensors.Count == 2 && fitting.Last?.Round >= (control.ArrivedAt ?? 0);
        bool hasAllClasses = classes.Length > 1 && classes.Length == held.Length;
        return round >= fitting.Due && !repeats && hasAllClasses ? new SumSeries(round, classes, Sums: null) : null;
    }

    /// <summary>
    /// An absent site's sums are valid only for the features on which they were measured. A newcomer's classes therefore join
    /// them on the features of the last fit, unless the sites can distil the absent classes.
    /// </summary>
    private ModelReturn? ChooseReturn(TrainingControl control, LayerFitting fitting, int[] held, int round)
    {
        if (fitting.Last is not { } fit || options.Automatic!.Distils || round >= LastChance)
        {
            return null;
        }

        int[] absent = [.. (control.Classes ?? []).Except(held)];
        if (!held.Except(fit.Series.Classes).Any() || absent is [] || absent.Except(fit.Series.Classes).Any())
        {
            return null;
        }

        return fit.Trained is { } trained
            ? new ModelReturn(round, fit.Round - 1, trained, ReturnCause.AbsentClasses)
            : new ModelReturn(round, fit.Round, fit.Model, ReturnCause.AbsentClasses);
    }

    private LinearLayer? FindLayer(LayerFitting fitting, SumSeries series) =>
        LinearLayer.ListCandidates(options.Shape!, series.Classes[^1] + 1)
            .Where(layer => layer.Weights.Name.Length <= ClassSumsTask.NameMax && new SumsLayout(options.Shape!, layer).Width > 0)
            .ElementAtOrDefault(fitting.Rejected);
}
