using System.Numerics.Tensors;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// The site's side of boosted-tree training. The site keeps each row's margin between queries, so that a query carries only the
/// newest trees.
/// </summary>
internal sealed class SiteBooster(TreeProblem problem, TestMetrics metrics, ISiteData data, TrainingRows rows)
{
    // The minimum number of rows per shard. For a smaller shard, keeping separate histograms costs more time than the extra
    // thread saves.
    private const int ShardRowsMin = 1 << 15;

    private readonly IRangeRunner _threads = data.Threads;
    private readonly Concealment _concealment = new();
    private BoostSetup? _setup;

    // The training shards, followed by one shard with the test rows.
    private Shard[] _shards = [];
    private long[][] _partials = [];
    private int _iteration = -1;
    private (int Iteration, HistogramLayout Layout)? _layout;
    

    /// <summary>
    /// Writes the requested sums. Returns false if the site is missing earlier trees, which the seed node must then resend.
    /// </summary>
    public bool TryAnswer(LevelQuery query, Memory<long> sums)
    {
        if (!CatchUp(query))
        {
            _concealment.Fill(query.Step, sums.Span);
            return false;
        }

        if (_layout?.Iteration != query.Iteration)
        {
            _layout = (query.Iteration, new HistogramLayout(problem, _setup!, query.Iteration));
        }

        HistogramLayout layout = _layout.Value.Layout;
        int length = query.Nodes.Length / 2 * layout.Length;
        if (query.Nodes.Length > 0)
        {
            AddHistograms(query, layout, sums[..length]);
        }

        if (query.AsksMetrics)
        {
            metrics.Add(_shards[^1], _setup!, sums.Span[^metrics.Length..]);
        }

        return true;
    }

    private bool CatchUp(LevelQuery query)
    {
        if (query.Iteration == _iteration)
        {
            return true;
        }

        // Mark the margins as invalid until the update below has succeeded.
        (int before, _iteration) = (_iteration, -1);
        if (query is { Setup: { } setup, Ensemble: { } ensemble })
        {
            Tree[] trees = TreeCodec.Decode(ensemble);
            (_shards, _setup) = _setup is null ? (Divide(setup), setup) : (_shards, _setup);
            _threads.Run(_shards.Length, shard => _shards[shard].Restart(trees));
        }
        else if (query.Previous is { } previous && before >= 0 && query.Iteration == before + 1)
        {
            Tree[] trees = TreeCodec.Decode(previous);
            _threads.Run(_shards.Length, shard => _shards[shard].Finish(trees));
        }
        else
        {
            return false;
        }

        _iteration = query.Iteration;
        return true;
    }

    private Shard[] Divide(BoostSetup setup)
    {
        if (setup.BaseMargins.Length != problem.Outputs || setup.Edges.Length != problem.Features.Count)
        {
            throw new DisclosureException("the query does not match the approved label and features");
        }

        int count = Math.Clamp(rows.Training.Length / ShardRowsMin, 1, _threads.Width);
        int Start(int shard) => (int)((long)rows.Training.Length * shard / count);
        var shards = new Shard[count + 1];
        _threads.Run(shards.Length, shard => shards[shard] = new Shard(
            problem, setup, data, shard == count ? rows.Scored : rows.Training.AsMemory(Start(shard)..Start(shard + 1)))
        {
            SamplingKeys = rows.SamplingKeys,
        });
        _partials = [.. Enumerable.Repeat(Array.Empty<long>(), count - 1)];
        return shards;
    }

    private void AddHistograms(LevelQuery query, HistogramLayout layout, Memory<long> histograms)
    {
        Tree[] growing = TreeCodec.Decode(query.Growing);
        _threads.Run(_shards.Length - 1, shard =>
        {
            Span<long> target = histograms.Span;
            if (shard < _partials.Length)
            {
                _partials[shard] = _partials[shard].Length < target.Length ? new long[target.Length] : _partials[shard];
                target = _partials[shard].AsSpan(0, target.Length);
                target.Clear();
            }

            _shards[shard].AddHistograms(query.Iteration, growing, query.Nodes, layout, target);
        });
        foreach (long[] partial in _partials)
        {
            TensorPrimitives.Add(histograms.Span, partial.AsSpan(0, histograms.Length), histograms.Span);
        }
    }
}
