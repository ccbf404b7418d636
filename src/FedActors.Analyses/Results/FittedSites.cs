namespace FedActors.Analyses.Results;

/// <summary>
/// The sites whose rows have fitted a model. A site that left while the features were prepared is not among them.
/// </summary>
/// <param name="Rows">Their training rows; null if no sum has counted exactly these sites.</param>
internal sealed record FittedSites(string[] Sites, long? Rows)
{
    public static FittedSites None { get; } = new([], Rows: null);

    /// <summary>Adds a cohort whose sum has advanced the fit.</summary>
    /// <param name="rows">The cohort's training rows, or null if they are unknown.</param>
    public FittedSites Add(IReadOnlyList<Attendee> cohort, long? rows) => Unite(new([.. cohort.Select(each => each.Site)], rows));

    public FittedSites Unite(FittedSites other) =>
        new FittedSites([.. Sites.Union(other.Sites)], Rows: null).CountFrom(this).CountFrom(other);

    /// <summary>Takes the other's rows if they are those of the same sites.</summary>
    public FittedSites CountFrom(FittedSites other) =>
        other.Rows is not null && Sites.ToHashSet().SetEquals(other.Sites) ? this with { Rows = other.Rows } : this;

    /// <summary>Returns the result with these sites and their training rows.</summary>
    /// <param name="counted">The sites whose rows the result's own count includes.</param>
    public AnalysisResult AddTo(AnalysisResult result, IEnumerable<string> counted)
    {
        const string Statistic = "trainingRows";
        if (Sites is [])
        {
            return result;
        }

        Dictionary<string, double> statistics = result.Statistics!.ToDictionary();
        if (Rows is { } rows)
        {
            statistics[Statistic] = rows;
        }
        else if (counted.Except(Sites).Any())
        {
            statistics.Remove(Statistic);
        }

        return result with { Statistics = statistics, FittedSites = Sites };
    }
}
