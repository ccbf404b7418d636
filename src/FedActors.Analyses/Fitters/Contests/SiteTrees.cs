using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>A site's side of all trees in a contest. Trees that start from a model get its margins as offsets.</summary>
internal sealed class SiteTrees(ContestProblem problem, ISiteData data)
{
    private readonly Dictionary<(bool IsStacked, int Fold), StartedTrees> _boosters = [];
    private readonly Dictionary<(bool IsStacked, int Fold), Concealment> _concealments = [];

    /// <inheritdoc cref="SiteBooster.TryAnswer"/>
    public bool TryAnswer(ContestQuery query, GrowthQuery growth, int stride, Memory<long> sums)
    {
        if (growth is { Fold: ContestRows.NoFold, Level.AsksMetrics: true })
        {
            throw new DisclosureException("the query asks for test scores before the contest has ended");
        }

        (bool, int) key = (growth.IsStacked, growth.Fold);
        if (growth.Start is { } start)
        {
            Prepare(query, growth, start);
        }

        if (_boosters.TryGetValue(key, out StartedTrees? trees))
        {
            return trees.Booster.TryAnswer(growth.Level, stride, sums);
        }

        _concealments.TryAdd(key, new Concealment());
        _concealments[key].Fill(growth.Level.Step, sums.Span);
        return false;
    }

    /// <summary>Returns the offsets of each output. They are rounded as the margins are.</summary>
    private static IEnumerable<NumberColumn> ComputeOffsets(ContestRows rows, PlannedModel start)
    {
        (int count, int outputs) = (rows.Planned.Count, rows.Basis.Plan.Label.Outputs);
        double[]? linear =
            start.Weights is [] ? null : new WeightBatch(rows.Basis.Width, start.Weights).Multiply(rows.Basis, rows.Planned);
        for (int output = 0; output < outputs; output++)
        {
            var offsets = new NumberColumn.Builder(count);
            for (int row = 0; row < count; row++)
            {
                offsets.Add((float)(linear?[(row * outputs) + output] ?? 0));
            }

            yield return offsets.Build();
        }
    }

    private void Prepare(ContestQuery query, GrowthQuery growth, PlannedModel start)
    {
        ContestRows rows = problem.RowsOf(query, data);
        rows.ReleaseDesign();
        (bool, int) key = (growth.IsStacked, growth.Fold);
        if (_boosters.GetValueOrDefault(key) is { } known && known.Rows == rows && known.Start.Link == start.Link
            && known.Start.Weights.SequenceEqual(start.Weights))
        {
            return;
        }

        _boosters[key] = new StartedTrees(rows, start, CreateBooster(rows, query.Rows, growth, start));
    }

    private SiteBooster CreateBooster(ContestRows rows, long allRows, GrowthQuery growth, PlannedModel start)
    {
        TreeProblem trees = TreeRecipe.Create(problem.Study, rows.Basis.Plan, start.Link, allRows, growth.IsStacked);
        Dictionary<string, NumberColumn> columns = rows.Planned.NameFeatures();
        columns[trees.Label.Name] = NumberColumn.Wrap(rows.Labels);
        foreach ((int output, NumberColumn offsets) in trees.Options.HasOffsets ? ComputeOffsets(rows, start).Index() : [])
        {
            columns[TreeOptions.NameOffsets(output)] = offsets;
        }

        var planned = new SiteData(rows.Planned.Count, columns) { Threads = data.Threads };
        (bool, int) otherKind = (!growth.IsStacked, growth.Fold);
        return new SiteBooster(trees, new TestMetrics(trees), planned, rows.Divide(growth.Fold))
        {
            FindTwin = () => _boosters.GetValueOrDefault(otherKind) is { } twin && twin.Rows == rows ? twin.Booster : null,
        };
    }

    private sealed record StartedTrees(ContestRows Rows, PlannedModel Start, SiteBooster Booster);
}
