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

    [JsonIgnore]
    public bool ReadsPast => Features.Any(feature => feature.ReadsPast);

    /// <summary>Whether predictions start from the level of each row's series.</summary>
    [JsonIgnore]
    public bool HasLevel => Series is { Horizon: > 0 } && Label.Classes == 0;

    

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

        return Features.All(IsValid) ? null : "a feature does not fit the columns";
    }

    private bool IsValid(PlannedFeature feature)
    {
        bool readsLabel = feature.Column == Label.Column.Name && feature.ReadsPast && Series is { Horizon: > 0 };
        bool readsInput = Inputs.Any(column => !column.IsText && column.Name == feature.Column);
        bool looksBack = feature is { Lag: >= 0, Length: >= 0, Season: >= 0 } && (!feature.ReadsPast || Series is not null);
        bool isBounded = feature.Levels is >= 0 and <= short.MaxValue
            && (feature.Kind != FeatureKind.SeasonalMean || feature.Length <= SeasonsMax);
        float[] knots = feature.Knots ?? [];
        return (readsLabel || readsInput) && looksBack && isBounded
            && knots.Zip(knots.Skip(1)).All(pair => pair.First < pair.Second);
    }
}
