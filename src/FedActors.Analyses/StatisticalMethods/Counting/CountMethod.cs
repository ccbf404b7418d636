namespace FedActors.Analyses.StatisticalMethods.Counting;

/// <summary>Counts the people that the run selects. Each row is one person; see <see cref="StudyPlan.CountsPeople"/>.</summary>
internal sealed class CountMethod : IAnalysisMethod
{
    /// <summary>The statistic that holds the count. A withheld count has no statistics.</summary>
    public const string People = "people";

    public string Kind => StudyPlan.CountKind;

    public IReadOnlyList<AnalysisSetting> Settings => [];

    public AnalysisNeeds Needs(AnalysisSettings settings) => new("the number of selected people over all sites", []);

    public Computation Create(AnalysisSettings settings, Study study) => Computation.Of(new Sum(study), CountJson.Default);

    // The study's first round has the same total, but sites check their histories and conditions only before an analysis.
    private sealed class Sum(Study study) : IComputation<CountState, string>
    {
        public CountState Start() => new(null);

        public string? Ask(CountState state) => state.People is null ? People : null;

        public SumLayout Layout(string query) => new SumLayout().Count(SumTopic.Rows, People);

        public void Answer(string query, ISiteData data, SumWriter sum) => sum.Integers(People)[0] = data.Rows;

        public CountState Update(CountState state, SumReader total) => new(total.Integers(People)[0]);

        public AnalysisResult Finish(CountState state) => new("Number of people")
        {
            Method = "Each site counted its selected people, and the counts were added. A person at two sites counts twice.",
            Statistics = state.People is { } people ? new Dictionary<string, double> { [People] = people } : null,
            Warnings = state.People is null ? [$"The count is withheld: it is below {study.CellMin}."] : null,
        };
    }
}

internal sealed record CountState(long? People);

[JsonSerializable(typeof(CountState))]
[JsonSerializable(typeof(string))]
internal sealed partial class CountJson : JsonSerializerContext;
