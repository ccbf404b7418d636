using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.Features;

/// <summary>
/// How a table becomes the features of a model. It is data, so the sites and the model file hold the same plan.
/// </summary>
/// <param name="Inputs">The table's columns that the plan reads, without the label.</param>
/// <param name="Series">Null if the rows have no order in time.</param>
internal sealed record FeaturePlan(
    PlannedLabel Label, IReadOnlyList<StudyColumn> Inputs, IReadOnlyList<PlannedFeature> Features,
    IReadOnlyList<WordList> Words, SeriesPlan? Series)
{
    private const int SeasonsMax = 16;

    /// <summary>Whether each step of a forecast reads the latest rows. In release 0.6.0, all are a horizon old.</summary>
    public bool StartsAtOrigin { get; init; }

    /// <summary>
    /// Null unless a number is forecast from the origin. The model then learns the scaled errors of exponential smoothing, and
    /// the figures in <see cref="Label"/> describe those.
    /// </summary>
    public SmoothingRules? Smoothing { get; init; }

    /// <summary>Whether <see cref="CorrectionBound"/> applies. It does not in the plans of release 0.8.0 and earlier.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool BoundsCorrections { get; init; }

    /// <summary>The steps of history that a forecast needs for its first step.</summary>
    [JsonIgnore]
    public int HistoryMin => StartsAtOrigin ? Series!.Window : Series!.Horizon + Series.Window;

    [JsonIgnore]
    public bool IsNonNegative => Smoothing is { IsAmount: true, HasSignedSeries: false } || Label.IsNonNegative;

    [JsonIgnore]
    public bool ReadsPast => Features.Any(feature => feature.ReadsPast);

    /// <summary>Whether predictions start from the mean of a window, as the forecasts of release 0.6.0 do.</summary>
    [JsonIgnore]
    public bool HasLevel => Series is { Horizon: > 0 } && Label.Classes == 0 && !StartsAtOrigin;

    /// <summary>Whether release 0.7.0 would misplace the plan's points of the year.</summary>
    [JsonIgnore]
    public bool DependsOnLeapYears => Series is { HasLeapYears: true } series && (series.MainCycle.WeeksPerStep > 0
        || Features.Any(feature => feature.Kind == FeatureKind.DayOfYear && feature.Column == series.Time));

    /// <summary>Returns how a column is smoothed. Only the label has a shared season or counts as an amount.</summary>
    public SmoothingRules FindSmoothing(string column)
    {
        SmoothingRules rules = column == Label.Column.Name ? Smoothing! : new(IsAmount: false, Smoothing!.Seasons);
        return rules with { WeeksPerStep = Series!.CreateCycle(rules.Period).WeeksPerStep };
    }

    /// <summary>Returns the indices of the features that trees read.</summary>
    public int[] SelectForTrees() => [.. Enumerable.Range(0, Features.Count).Where(at => !Features[at].IsCombination)];

    /// <summary>Returns the indices of the features that are not categories.</summary>
    public int[] SelectNumbers() => [.. Enumerable.Range(0, Features.Count).Where(at => Features[at].Levels == 0)];

    /// <summary>Returns why a plan from a query or a file cannot be applied, or null.</summary>
    public string? Validate()
    {
        if (Label?.Column is null || Inputs is null || Features is null || Words is null)
        {
            return "the feature plan is incomplete";
        }

        if (!Words.All(list => list.IsValid && Inputs.Any(column => column.IsText && column.Name == list.Column)))
        {
            return "a list of words does not fit the columns";
        }

        if (Series is { } series && !(series.IsValid && Inputs.Any(column => column.Name == series.Time)))
        {
            return "the series has no valid time column";
        }

        if ((StartsAtOrigin && Series is not { Horizon: > 0 }) || (Smoothing is { } rules && !(rules.IsValid && StartsAtOrigin)))
        {
            return "the forecast has no horizon or an invalid season";
        }

        HashSet<string> cells = [.. Inputs.Where(column => !column.IsText).Select(column => column.Name)];
        bool areValid = Features.All(feature => IsValid(feature, readsInput: cells.Contains(feature.Column)));
        return areValid ? null : "a feature does not fit the columns";
    }

    private bool IsValid(PlannedFeature feature, bool readsInput)
    {
        if (feature.NeedsSmoothing && Smoothing is null)
        {
            return false;
        }

        bool readsLabel = feature.Column == Label.Column.Name && feature.ReadsOnlyPast && Series is { Horizon: > 0 };
        bool looksBack = feature is { Lag: >= 0, Length: >= 0, Season: >= 0 } && (!feature.ReadsPast || Series is not null);
        bool isBounded = feature.Levels is >= 0 and <= short.MaxValue
            && (feature.Kind != FeatureKind.SeasonalMean || feature.Length <= SeasonsMax);
        float[] knots = feature.Knots ?? [];
        return (readsLabel || readsInput) && looksBack && isBounded
            && knots.Zip(knots.Skip(1)).All(pair => pair.First < pair.Second);
    }
}
