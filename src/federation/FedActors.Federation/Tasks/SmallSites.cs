using FedActors.Core.SecureAggregation;

namespace FedActors.Federation.Tasks;

/// <summary>The rehearsed sites that have fewer test rows than their disclosure threshold.</summary>
/// <param name="Unlisted">All of them, by index. They have no scores of their own.</param>
/// <param name="Omitted">Those whose rows are not in the pooled scores either.</param>
internal sealed record SmallSites(int[] Unlisted, int[] Omitted)
{
    private const string Cause =
        "A site gives none if its test rows are too few for its node.policy.cell-min; a higher data.test-share helps with that";

    public static SmallSites None { get; } = new([], []);

    /// <summary>Returns the task without the scores that the sites' nodes would withhold.</summary>
    public static FederatedTask Withhold(FederatedTask task, FederationOptions run)
    {
        DataSetRules[] rules = [.. run.Rehearsed.Select(site => site.Rules)];
        if (task.Evaluator is null || rules.All(site => site.RaisedCellMin == 1))
        {
            return task;
        }

        // Only an evaluation counts the examples that a user's code has loaded.
        IEvaluator?[] tests = [.. rules.Select((_, site) => task.EvaluatorOf(new ClientId(site)))];
        long[] rows = [.. tests.Select(test => test?.Evaluate(task.InitialModel.Memory).Examples ?? 0)];
        SmallSites small = Find(rules, rows, isMasked: run.Run.Encryption is not null);
        if (small.Omitted is [])
        {
            return task with { SmallSites = small };
        }

        IEvaluator[] others = [.. tests.Where((_, site) => !small.Omitted.Contains(site)).OfType<IEvaluator>()];
        return task with { SmallSites = small, Evaluator = others is [] ? null : new PooledEvaluator(others) };
    }

    /// <summary>Notes the omitted sites in the summary of the others.</summary>
    public ModelSummary? Annotate(ModelSummary? scores, int sites) =>
        Omitted is [] ? scores : (scores ?? ModelSummary.None(Cause)).Covering(sites - Omitted.Length, sites, Cause);

    private static SmallSites Find(DataSetRules[] rules, long[] rows, bool isMasked)
    {
        int[] small =
            [.. Enumerable.Range(0, rows.Length).Where(site => rows[site] > 0 && rows[site] < rules[site].RaisedCellMin)];
        int[] summed = [.. small.Where(site => isMasked || rules[site].CellMinScope == ThresholdScope.AllSites)];

        // Without masks, subtracting the other sites' scores from the total leaves the sum of the small ones.
        bool isHidden = isMasked || summed.Length >= SecAggSetting.CohortMin;
        bool hasEnoughRows = rows.Sum() >= rules.Max(site => site.CellMin);
        return new SmallSites(small, isHidden && hasEnoughRows ? [.. small.Except(summed)] : small);
    }
}
