namespace FedActors.Core.Training;

/// <summary>
/// Decides in which rounds the sites send class sums instead of updates, so that the last layer is fitted to all classes at once.
/// Decision record 115 gives the reasons.
/// </summary>
/// <param name="capabilitiesOf">Returns what a connected site has stated.</param>
internal sealed class LastLayerPlanner(RunOptions options, Func<ClientId, Capabilities?> capabilitiesOf)
{
    private const int FirstRound = 3, SeriesRoundsMax = 4, FailuresMax = 6;

    // Fits are this many rounds apart, or this share of the rounds so far. Each failure doubles the distance.
    private const int IntervalMin = 5;
    private const double IntervalShare = 1.0 / 8;

    /// <summary>The last round that leaves another one to validate the fit.</summary>
    private int LastChance => options.RoundsMax - 1;

    /// <summary>Noise and clipping would ruin the sums, and a robust rule or a stated strategy would take them for updates.</summary>
    private bool IsAllowed => options is
    {
        Automatic: { FitsLastLayer: true, WhyNotValidated: null, ChoosesOptimizer: true }, Shape: not null, Rule: null,
        Privacy: null, Local.ExamplePrivacy: null, ClipNorm: 0, UpdateValueMax: >= SumsLayout.ValueMax,
    };

    /// <summary>Begins, continues or ends a series of rounds that ask for sums.</summary>
    /// <param name="areSumsNeeded">Whether training alone would not teach the model every site's rows.</param>
    public TrainingControl Plan(TrainingControl control, RoundPlan plan, bool areSumsNeeded)
    {
        if (!IsAllowed || (!areSumsNeeded && control.LastLayer is null))
        {
            return control;
        }

        LayerFitting fitting = control.LastLayer ?? new LayerFitting(Due: Math.Min(FirstRound, LastChance));

        // The sum of a class's only holder is that site's own, and sums of different cohorts reveal their difference.
        fitting = fitting with { LacksConsent = plan.Slots.Any(slot => capabilitiesOf(slot.Client) is not { PermitsOwnSums: true }) };
        SumSeries? series = !fitting.LacksConsent && MayAsk(control, plan) ? fitting.Series ?? Begin(control, fitting, plan) : null;
        bool hasLayer = series is not null && FindLayer(fitting, series) is not null;
        return control with { LastLayer = fitting with { Series = hasLayer ? series : null } };
    }

    /// <summary>Returns the round's task, which trains unless a series is running.</summary>
    public LocalTraining Ask(TrainingControl control, LocalTraining local)
    {
        if (control.LastLayer is not { Series: { } series } fitting)
        {
            return local;
        }

        var sums = new ClassSumsTask(FindLayer(fitting, series)!.Weights.Name, fitting.Scale);
        return local with
        {
            StepsMax = 0, Epochs = 1, Compression = UpdateCompression.None,
            Automatic = new(Validates: true, MayLowerRate: false) { Sums = sums, Protection = local.Automatic!.Protection },
        };
    }

    /// <summary>Notes what a closed round's sums have led to.</summary>
    public TrainingControl Record(TrainingControl control, RoundPlan plan, SumsOutcome? outcome)
    {
        if (outcome is null || control.LastLayer is not { Series: { } series } fitting)
        {
            return control;
        }

        int round = plan.Round.Value;
        fitting = fitting with { SummedIn = round };
        bool hasTime = round + 1 - series.Began < SeriesRoundsMax, awaitsSite = plan.Counted.Count < plan.Slots.Count;
        return control with
        {
            LastLayer = outcome switch
            {
                SumsOutcome.Fitted fitted => Schedule(fitting, round) with
                {
                    Last = new LayerFit(series.Began, round, fitted.Sums), Scale = fitted.Scale,
                },
                SumsOutcome.Empty => fitting with { Rejected = fitting.Rejected + 1 },
                SumsOutcome.Misscaled misscaled when hasTime => fitting with { Scale = misscaled.Scale },
                SumsOutcome.Incomplete part when hasTime && awaitsSite => fitting with { Series = series with { Sums = part.Sums } },
                _ => Schedule(fitting with { Failures = fitting.Failures + 1 }, round),
            },
        };
    }

    /// <summary>Compares a fitted layer with the trained one that it has replaced, on the sites that have scored both.</summary>
    /// <param name="model">The model that the round has scored.</param>
    public TrainingControl Judge(TrainingControl control, Finalist model)
    {
        ValidationScore[] trained = [.. (control.Evidence?.Latest ?? []).Where(score => model.FindScore(score.Sites) is not null)];
        if (model.Sums is null || trained is [])
        {
            return control;
        }

        LayerFitting fitting = control.LastLayer!;
        bool hasLost = Election.PoolOn(model, trained) > ValidationScore.Pool(trained);
        return control with { LastLayer = Schedule(fitting with { Failures = hasLost ? fitting.Failures + 1 : 0 }, model.Round) };
    }

    private LayerFitting Schedule(LayerFitting fitting, int round)
    {
        double interval = Math.ScaleB(Math.Max(IntervalMin, IntervalShare * round), Math.Min(fitting.Failures, FailuresMax));
        int due = (int)Math.Min(int.MaxValue, round + interval);

        // A fit that has helped is repeated on the last features, if any training lies between.
        bool endsWithFit = fitting.Failures == 0 && round + 1 < LastChance;
        return fitting with { Series = null, Due = endsWithFit ? Math.Min(due, LastChance) : due };
    }

    private bool MayAsk(TrainingControl control, RoundPlan plan)
    {
        int round = plan.Round.Value;
        bool isSteady = control is { AnnealsAfter: null, Handovers: null, Excluded: null, TakesLongTasks: false };
        return isSteady && round > 1 && round <= LastChance && plan.Slots.All(slot => slot.Region is null);
    }

    private SumSeries? Begin(TrainingControl control, LayerFitting fitting, RoundPlan plan)
    {
        int round = plan.Round.Value;
        int[] held = [.. plan.Slots.SelectMany(slot => capabilitiesOf(slot.Client)?.Classes ?? []).Distinct()];
        int[] known = [.. control.Classes ?? []];
        int[] classes = [.. known.Union(held).Where(label => label is >= 0 and < Capabilities.ClassesMax).Order()];

        // An absent site's sums are valid only for the features on which they were measured.
        if (control.Evidence?.FindRecalledIn(round - 1) is { Sums: { } kept })
        {
            return new SumSeries(round, classes, kept);
        }

        bool isDue = round >= fitting.Due || control.ArrivedAt == round;
        bool awaitsScore = fitting.Last?.Round == round - 1 && control.ArrivedAt != round;
        return isDue && !awaitsScore && classes.Length > 1 && !known.Except(held).Any() ? new SumSeries(round, classes, null) : null;
    }

    private LinearLayer? FindLayer(LayerFitting fitting, SumSeries series) =>
        LinearLayer.ListCandidates(options.Shape!, series.Classes[^1] + 1)
            .Where(layer => layer.Weights.Name.Length <= ClassSumsTask.NameMax && new SumsLayout(options.Shape!, layer).Width > 0)
            .ElementAtOrDefault(fitting.Rejected);
}
