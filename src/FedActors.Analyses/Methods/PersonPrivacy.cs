namespace FedActors.Analyses.Methods;

/// <summary>A run's <c>person-privacy</c> settings: the guarantee, and the columns as a person has declared them.</summary>
/// <param name="Seed">
/// The run's random seed. It selects test rows and distinguishes questions, but never determines noise.
/// </param>
internal sealed record PersonPrivacy(
    double Epsilon, double Delta = PersonPrivacy.DeltaDefault, int? Colluders = null, int RowsPerPerson = 1,
    int SitesPerPerson = 1,
    int Bins = PersonPrivacy.BinsDefault, ulong Seed = 1)
{
    public const string Name = "person-privacy";
    public const double EpsilonMin = 0.02, EpsilonMax = 100, DeltaDefault = 1e-6, DeltaMin = 1e-10, DeltaMax = 1e-5;
    public const int ColludersDefault = 1, BinsDefault = 20, CountMax = 1000;

    /// <summary>The number of colluders that stands for all other sites.</summary>
    public const int AllSites = 1_000_000;

    /// <summary>
    /// The numeric columns whose bounds the run measures. If this is null, trees keep the queries of earlier releases.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Numbers { get; init; }

    public IReadOnlyDictionary<string, IReadOnlyList<double>> Bounds { get; init; } =
        new Dictionary<string, IReadOnlyList<double>>();

    public IReadOnlyDictionary<string, IReadOnlyList<string>> Levels { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();

    public static bool AreBounds(IReadOnlyList<double> bounds) =>
        bounds is [>= -1e15 and var lower, <= 1e15 and var upper] && upper - lower >= 1e-15;

    /// <summary>Sites check the ranges too, because their copy comes from the seed node.</summary>
    public bool IsValid() => this is
    {
        Epsilon: >= EpsilonMin and <= EpsilonMax, Delta: >= DeltaMin and <= DeltaMax, Colluders: null or >= 0, Levels: not null,
        RowsPerPerson: >= 1 and <= CountMax, SitesPerPerson: >= 1 and <= CountMax, Bins: >= 2 and <= CountMax, Bounds: not null,
    } && Bounds.Values.All(AreBounds);
}
