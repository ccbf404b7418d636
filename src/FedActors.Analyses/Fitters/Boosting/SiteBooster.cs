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

    // The test rows' margins without the newest trees. They are kept only after a change of the cohort.
    private float[][] _earlierMargins = [];

    /// <summary>Finds another model on the same rows and features, whose bins this one can share.</summary>
    public Func<SiteBooster?>? FindTwin { get; init; }

    /// <summary>
    /// Writes the requested sums. Returns false if the site is missing earlier trees, which the seed node must then resend.
    /// </summary>
    public bool TryAnswer(LevelQuery query, int stride, Memory<long> sums)
    {
        if (!CatchUp(query))
        {
            _concealment.Fill(query.Step, sums.Span);
            return false;
        }

        if (query.AsksCensus)
        {
            CohortCensus.Answer(problem, data, rows, _shards[..^1], sums.Span);
            sums = sums[CohortCensus.CountValues(problem)..];
        }

        AddLanes(query, _setup!.IsStaggered ? stride : 1, sums);
        if (query.AsksMetrics)
        {
            AddMetrics(_shards[^1], query.Intercepts?[^1], sums.Span);
        }

        return true;
    }

    private bool CatchUp(LevelQuery query)
    {
        // In a study whose sites may change, resent trees can differ from those that the site has.
        bool isReplaced = query.Setup is not null && problem.Study.Core is not null;
        if (query.Iteration == _iteration && !isReplaced)
        {
            return true;
        }

        // Mark the margins as invalid until the update below has succeeded.
        (int before, _iteration) = (_iteration, -1);
        if (query is { Setup: { } setup, Ensemble: { } ensemble })
        {
            Tree[] trees = TreeCodec.Decode(ensemble);
            (_shards, _setup) = (FitsShards(setup) ? _shards : Divide(setup), setup);
            _threads.Run(_shards.Length, shard => Replay(_shards[shard], query, trees));
        }
        else if (query.Previous is { } previous && before >= 0 && query.Iteration == before + 1)
        {
            Tree[] trees = TreeCodec.Decode(previous);
            _threads.Run(_shards.Length, shard => Advance(_shards[shard], query, before, trees));
        }
        else
        {
            return false;
        }

        _iteration = query.Iteration;
        return true;
    }

    private bool FitsShards(BoostSetup setup) => _setup?.Lead == setup.Lead && HasEdgesOf(setup);

    private bool HasEdgesOf(BoostSetup setup) => _setup?.Edges.Length == setup.Edges.Length
        && _setup.Edges.Zip(setup.Edges).All(pair => pair.First.SequenceEqual(pair.Second));

    /// <summary>Adds the last trees one iteration at a time, which restores the gradients of each growing tree.</summary>
    private void Replay(Shard shard, LevelQuery query, Tree[] trees)
    {
        int recent = Math.Min(query.Iteration, Math.Max(1, _setup!.Lead)), first = query.Iteration - recent;
        shard.Restart(_setup);
        shard.Add(trees[..^(recent * problem.Outputs)]);
        KeepMargins(shard, query);
        for (int iteration = query.Iteration; iteration <= first + _setup.Lead; iteration++)
        {
            Begin(shard, query, iteration, seen: first);
        }

        foreach ((int at, Tree[] finished) in trees.TakeLast(recent * problem.Outputs).Chunk(problem.Outputs).Index())
        {
            Advance(shard, query, first + at, finished);
        }
    }

    private void Advance(Shard shard, LevelQuery query, int iteration, Tree[] finished)
    {
        KeepMargins(shard, query);
        shard.Finish(iteration, finished);
        Begin(shard, query, iteration + 1 + _setup!.Lead, seen: iteration + 1);
    }

    private void KeepMargins(Shard shard, LevelQuery query)
    {
        if (shard == _shards[^1] && query.Intercepts is not null)
        {
            _earlierMargins = [.. shard.Margins.Select(margins => margins.ToArray())];
        }
    }

    /// <param name="seen">The number of iterations in the shard's margins.</param>
    private void Begin(Shard shard, LevelQuery query, int iteration, int seen)
    {
        if (shard != _shards[^1])
        {
            shard.Begin(iteration, query.Intercepts?[^Math.Min(query.Intercepts.Length, 1 + query.Iteration - seen)]);
        }
    }

    private void AddMetrics(Shard test, float[]? intercepts, Span<long> sums)
    {
        metrics.Add(test, test.Shift(test.Margins, intercepts), _setup!, sums[^metrics.Length..]);
        if (intercepts is not null)
        {
            metrics.Add(test, test.Shift(_earlierMargins, intercepts), _setup!, sums[^(2 * metrics.Length)..]);
        }
    }

    private Shard[] Divide(BoostSetup setup)
    {
        if (setup.BaseMargins.Length != problem.Outputs || setup.Edges.Length != problem.Features.Count
            || setup.Lead is < 0 or > TreeOptions.DepthMax + 1)
        {
            throw new DisclosureException("the query does not match the approved label and features");
        }

        int count = Math.Clamp(rows.Training.Length / ShardRowsMin, 1, _threads.Width);
        int Start(int shard) => (int)((long)rows.Training.Length * shard / count);
        Shard[]? shared = FindTwin?.Invoke() is { } twin && twin.HasEdgesOf(setup) ? twin._shards : null;
        var shards = new Shard[count + 1];
        _threads.Run(shards.Length, shard => shards[shard] = new Shard(
            problem, setup, data, shard == count ? rows.Scored : rows.Training.AsMemory(Start(shard)..Start(shard + 1)),
            lanes: shard == count ? 1 : 1 + setup.Lead, shared?[shard].Binned)
        {
            SamplingKeys = rows.SamplingKeys,
        });
        _partials = [.. Enumerable.Repeat(Array.Empty<long>(), count - 1)];
        return shards;
    }

    private void AddLanes(LevelQuery query, int stride, Memory<long> sums)
    {
        LaneQuery[] lanes = query.Lanes ?? [new(LaneTask.Histograms, query.Growing, query.Nodes)];
        HistogramLayout[] layouts = [.. lanes.Select(
            (lane, at) => new HistogramLayout(problem, _setup!, query.Iteration + at, new(lane.Packing), lane.Depth))];
        Memory<long> histograms = sums[..lanes.Zip(layouts, (lane, layout) => lane.CountValues(layout)).Sum()];
        _threads.Run(_shards.Length - 1, shard =>
        {
            Span<long> target = histograms.Span;
            if (shard < _partials.Length)
            {
                _partials[shard] = _partials[shard].Length < target.Length ? new long[target.Length] : _partials[shard];
                target = _partials[shard].AsSpan(0, target.Length);
                target.Clear();
            }

            foreach ((int at, LaneQuery lane) in lanes.Index())
            {
                _shards[shard].AddSums(query.Iteration + at, lane, layouts[at], stride, target);
                target = target[lane.CountValues(layouts[at])..];
            }
        });
        foreach (long[] partial in _partials)
        {
            TensorPrimitives.Add(histograms.Span, partial.AsSpan(0, histograms.Length), histograms.Span);
        }
    }
}
