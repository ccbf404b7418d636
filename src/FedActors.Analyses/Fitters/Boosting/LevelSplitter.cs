using System.Numerics.Tensors;
using FedActors.Analyses.Fitters.Histograms;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Splits the tree nodes of one round. Each split node's histogram is cached, so the sites sum only one child and the sibling
/// is derived by subtraction. Sums are exact, so losing a cached histogram costs one extra round but does not change the tree.
/// </summary>
/// <param name="perNode">The number of histograms of a node, which follow each other.</param>
internal sealed class LevelSplitter(SplitFinder finder, int perNode)
{
    private const long KeptValuesMax = 1 << 24;

    private readonly Dictionary<(int Iteration, int Output, int Node), (long[] Values, HistogramLayout Layout)> _kept = [];

    /// <summary>Splits the nodes of a batch and queues their children.</summary>
    /// <param name="histograms">The summed histograms of the batch's requested nodes, in order.</param>
    /// <param name="spansChange">Whether another cohort may have made the earlier splits.</param>
    public void Split(
        TreeGrowth growth, int iteration, OpenSiblings[] batch, HistogramLayout layout, ReadOnlySpan<long> histograms,
        bool spansChange)
    {
        if (batch.Any(open => open.AsksBoth == 0 && !_kept.ContainsKey((iteration, open.Output, open.Parent))))
        {
            growth.ForgetHistograms();
            return;
        }

        growth.Open.RemoveRange(0, batch.Length);
        int length = perNode * layout.Length;
        foreach (OpenSiblings open in batch)
        {
            int[] asked = growth.AskedOf(open);
            foreach (int node in growth.NodesOf(open))
            {
                long[] histogram = ArrayPool<long>.Shared.Rent(length);
                if (Array.IndexOf(asked, node) is >= 0 and var at)
                {
                    histograms.Slice(at * length, length).CopyTo(histogram);
                }
                else
                {
                    Subtract(_kept[(iteration, open.Output, open.Parent)], histograms[..length], layout, histogram);
                }

                if (!SplitNode(growth, (iteration, open.Output, node), histogram, layout, spansChange))
                {
                    ArrayPool<long>.Shared.Return(histogram);
                }
            }

            histograms = histograms[(asked.Length * length)..];
        }
    }

    private void Subtract(
        (long[] Values, HistogramLayout Layout) parent, ReadOnlySpan<long> sibling, HistogramLayout layout, Span<long> rest)
    {
        for (int part = 0; part < perNode; part++)
        {
            layout.Coarsen(parent.Layout, parent.Values.AsSpan(part * parent.Layout.Length), rest[(part * layout.Length)..]);
        }

        TensorPrimitives.Subtract(rest[..sibling.Length], sibling, rest);
    }

    /// <summary>Splits a node if its best split has enough gain. Returns whether the node's histogram is cached.</summary>
    private bool SplitNode(
        TreeGrowth growth, (int Iteration, int Output, int Node) key, long[] histogram, HistogramLayout layout, bool spansChange)
    {
        GradientSum sum = GradientSum.At(histogram, 0, layout.Format);
        if (key.Node == 0)
        {
            growth.SetRoot(key.Output, sum);
        }

        NodeTotals totals = growth.TotalsOf(key.Output, key.Node);
        if (totals.Sum != sum && !spansChange)
        {
            throw new AnalysisException("the histograms of a tree node do not add up to the totals recorded when its parent "
                + "was split. A site's rows changed during training, or an answer is corrupt. Start the run again.");
        }

        totals = totals with { Sum = sum };
        if (!finder.CanSplit(totals) || finder.Find(totals, histogram, layout) is not var (split, left, right))
        {
            return false;
        }

        growth.Split(key.Output, key.Node, split, left, right);
        if (!finder.CanSplit(left) && !finder.CanSplit(right))
        {
            return false;
        }

        bool hasRoom = _kept.ContainsKey(key) || (_kept.Count + 1L) * histogram.Length <= KeptValuesMax;
        growth.Open.Add(new OpenSiblings(key.Output, key.Node, hasRoom ? 0 : 1));
        return hasRoom && _kept.TryAdd(key, (histogram, layout));
    }

    /// <summary>Keeps only this round's parent histograms, which are needed again if the round's commit fails.</summary>
    public void Release(HashSet<(int, int, int)> needed)
    {
        foreach (((int, int, int) key, (long[] histogram, _)) in _kept)
        {
            if (!needed.Contains(key) && _kept.Remove(key))
            {
                ArrayPool<long>.Shared.Return(histogram);
            }
        }
    }
}
