namespace FedActors.Federation.Tasks;

/// <summary>Evaluates a model at several sites, and weights their results by their examples.</summary>
internal sealed class PooledEvaluator(IEvaluator[] sites) : IEvaluator
{
    public Evaluation Evaluate(ReadOnlyMemory<float> model) => Pool([.. sites.Select(site => site.Evaluate(model))]);

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => Pool(sites.Select(site => site.Score(model)));

    public static Evaluation Pool(Evaluation[] found)
    {
        long rows = found.Sum(site => site.Examples);
        double? right = found.Any(site => site.Accuracy is null) ? null : found.Sum(site => site.Accuracy * site.Examples);
        return new Evaluation(rows, found.Sum(site => site.Loss * site.Examples) / rows, right / rows)
        {
            Metrics = NamedMetrics.Pool(found.Select(site => site.Metrics), out string? problem),
            Problem = NamedMetrics.Join([.. found.Select(site => site.Problem), problem]),
        };
    }

    /// <summary>Returns null unless every site has counts.</summary>
    public static ScoreCounts? Pool(IEnumerable<ScoreCounts?> found)
    {
        var pool = new ReportPool();
        foreach (ScoreCounts? counts in found)
        {
            if (counts is null)
            {
                return null;
            }

            pool.Add(counts);
        }

        return pool.Counts;
    }
}
