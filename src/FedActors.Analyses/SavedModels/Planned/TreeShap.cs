using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>
/// Computes exact path-dependent SHAP values using Algorithm 2 of Lundberg, Erion and Lee, "Consistent Individualized Feature
/// Attribution for Tree Ensembles", 2018. Branches are weighted by their covers (Hessian sums), as in XGBoost.
/// </summary>
internal sealed class TreeShap
{
    private readonly TreeModel _model;
    private readonly double[] _biases;

    public TreeShap(TreeModel model)
    {
        (_model, _biases) = (model, [.. model.BaseMargins.Select(margin => (double)margin)]);
        foreach ((int index, Tree tree) in model.Trees.Index())
        {
            _biases[index % model.Outputs] += MeanOf(tree.Nodes, 0);
        }
    }

    /// <summary>
    /// Returns, for each margin, the contribution of each feature followed by the bias. These values add up to the margin.
    /// </summary>
    /// <param name="row">The row's feature values, as returned by <see cref="TreeModel.FeatureValue"/>.</param>
    public double[][] Of(ReadOnlySpan<float> row)
    {
        double[][] contributions = [.. _biases.Select(bias => (double[])[.. new double[_model.Features.Count], bias])];
        foreach ((int index, Tree tree) in _model.Trees.Index())
        {
            Visit(tree.Nodes, 0, [], new PathStep(-1, 1, 1, 0), row, contributions[index % contributions.Length]);
        }

        return contributions;
    }

    private static double LeftShare(TreeNode[] nodes, int left) =>
        nodes[left].Cover / ((double)nodes[left].Cover + nodes[left + 1].Cover);

    private static double MeanOf(TreeNode[] nodes, int index) => nodes[index] is not { IsLeaf: false, Left: var left }
        ? nodes[index].Value
        : double.Lerp(MeanOf(nodes, left + 1), MeanOf(nodes, left), LeftShare(nodes, left));

    private static void Visit(
        TreeNode[] nodes, int index, ReadOnlySpan<PathStep> above, PathStep step, ReadOnlySpan<float> row, double[] contributions)
    {
        Span<PathStep> path = stackalloc PathStep[above.Length + 1];
        above.CopyTo(path);
        Extend(path, step);
        TreeNode node = nodes[index];
        if (node.IsLeaf)
        {
            for (int i = 1; i < path.Length; i++)
            {
                contributions[path[i].Feature] +=
                    Unwind(path, i, removes: false) * (path[i].Follows - path[i].Share) * node.Value;
            }

            return;
        }

        // Each feature may appear only once in a path, so a second split on the same feature replaces the earlier step.
        var earlier = new PathStep(node.Feature, 1, 1, 0);
        for (int i = 1; i < path.Length; i++)
        {
            if (path[i].Feature == node.Feature)
            {
                earlier = path[i];
                Unwind(path, i, removes: true);
                path = path[..^1];
            }
        }

        (double share, double left) = (LeftShare(nodes, node.Left), node.GoesLeft(row[node.Feature]) ? 1 : 0);
        Visit(nodes, node.Left, path, earlier.Times(share, left), row, contributions);
        Visit(nodes, node.Left + 1, path, earlier.Times(1 - share, 1 - left), row, contributions);
    }

    /// <summary>Writes a step to the last position of a path and updates the weights of all subset sizes.</summary>
    private static void Extend(Span<PathStep> path, PathStep step)
    {
        int last = path.Length - 1;
        path[last] = step with { Weight = last == 0 ? 1 : 0 };
        for (int i = last - 1; i >= 0; i--)
        {
            double weight = path[i].Weight / path.Length;
            path[i + 1].Weight += step.Follows * weight * (i + 1);
            path[i].Weight = step.Share * weight * (last - i);
        }
    }

    /// <summary>Returns the sum of the path's weights with the given step excluded, and optionally removes that step.</summary>
    private static double Unwind(Span<PathStep> path, int index, bool removes)
    {
        (int last, PathStep step) = (path.Length - 1, path[index]);
        double next = path[last].Weight, sum = 0;
        for (int i = last - 1; i >= 0; i--)
        {
            double scale = step.Share * (last - i), weight = step.Follows != 0 ? next / (i + 1) : path[i].Weight / scale;
            next = path[i].Weight - (weight * scale);
            sum += weight;
            path[i].Weight = removes ? weight * path.Length : path[i].Weight;
        }

        for (int i = index; removes && i < last; i++)
        {
            path[i] = path[i + 1] with { Weight = path[i].Weight };
        }

        return sum * path.Length;
    }

    /// <param name="Share">The fraction of the cover (the Hessian sum) that follows the path at the feature's splits.</param>
    /// <param name="Follows">1 if the row takes the path at all of the feature's splits, otherwise 0.</param>
    /// <param name="Weight">The Shapley weight of the subsets whose size is this step's position in the path.</param>
    [StructLayout(LayoutKind.Auto)]
    private record struct PathStep(int Feature, double Share, double Follows, double Weight)
    {
        public readonly PathStep Times(double share, double follows) => new(Feature, Share * share, Follows * follows, 0);
    }
}
