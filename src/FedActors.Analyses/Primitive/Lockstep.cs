namespace FedActors.Analyses.Primitive;

/// <summary>
/// Runs several computations in shared rounds until all have finished. A finished computation has a null entry in the query.
/// </summary>
/// <param name="combine">Combines the results of the computations into one.</param>
internal sealed class Lockstep(IReadOnlyList<Computation> parts, Func<AnalysisResult[], AnalysisResult> combine)
    : IComputation<JsonElement[], JsonElement?[]>, IReportsProgress<JsonElement[]>, IFinishesEarly<JsonElement[]>,
        IImmutableMessages
{
    public JsonElement[] Start() => [.. parts.Select(part => part.Start())];

    public JsonElement?[]? Ask(JsonElement[] state)
    {
        JsonElement?[] queries = [.. parts.Select((part, at) => part.Ask(state[at]))];
        return queries.Any(query => query is not null) ? queries : null;
    }

    public SumLayout Layout(JsonElement?[] query) =>
        Asked(query).Aggregate(new SumLayout(), (layout, each) => layout.Part($"{each.At}", parts[each.At].Layout(each.Query)));

    public void Answer(JsonElement?[] query, ISiteData data, SumWriter sum)
    {
        foreach ((int at, JsonElement own) in Asked(query))
        {
            parts[at].Answer(own, data, sum.Part($"{at}"));
        }
    }

    public JsonElement[] Update(JsonElement[] state, SumReader total) =>
        [.. parts.Select((part, at) => part.Ask(state[at]) is null ? state[at] : part.Update(state[at], total.Part($"{at}")))];

    public AnalysisResult Finish(JsonElement[] state) => combine(Results(state));

    public AnalysisResult? FinishEarly(JsonElement[] state) => parts[0].FinishEarly(state[0]);

    public string? Progress(JsonElement[] state) => parts[0].Progress(state[0]);

    public AnalysisResult[] Results(JsonElement[] state) => [.. parts.Select((part, at) => part.Finish(state[at]))];

    private static IEnumerable<(int At, JsonElement Query)> Asked(JsonElement?[] query) =>
        query.Index().Where(each => each.Item is not null).Select(each => (each.Index, each.Item!.Value));
}
