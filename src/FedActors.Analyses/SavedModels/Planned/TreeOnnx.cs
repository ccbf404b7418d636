using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>
/// Applies boosted trees in an ONNX graph. The ensemble operator cannot test set membership, so each distinct categorical split
/// becomes an input that is 0 for left and 1 for right.
/// </summary>
internal sealed class TreeOnnx(OnnxGraph graph, TreeModel model)
{
    // The maximum number of values in the model, chosen to stay within the 2 GB file size limit of Protocol Buffers.
    private const long ValuesMax = 400_000_000;
    private const int ValuesPerNode = 20;

    private readonly Dictionary<string, int> _positions = new(StringComparer.Ordinal);

    /// <summary>
    /// Whether the margin is a logarithm, whose rounding errors the link magnifies. The graph then adds the trees in the order of
    /// <see cref="TreeModel"/>, which one ensemble operator does not guarantee.
    /// </summary>
    public bool IsLogarithm { get; init; }

    /// <summary>Returns the margins as float64.</summary>
    /// <exception cref="MalformedInputException">The model is too large for one file.</exception>
    public string Add(string[] features)
    {
        TreeNode[] nodes = [.. model.Trees.SelectMany(tree => tree.Nodes)];
        if (nodes.Sum(node => ValuesPerNode + (node.RightLevels is null ? 0L : CountLevels(node))) > ValuesMax)
        {
            throw new MalformedInputException("ONNX", "the trees exceed the 2 GB file size limit. Use --format xgboost.");
        }

        if (nodes is [])
        {
            return graph.Row([.. model.BaseMargins]);
        }

        // Input 0 is unused. Without it, trees that have no split would have no input.
        string inputs = graph.Join([graph.Cast(features[0], OnnxType.Float), .. nodes.Where(node => !node.IsLeaf)
            .DistinctBy(KeyOf).GroupBy(node => node.Feature, (feature, splits) => AddInputs(features[feature], [.. splits]))]);
        IEnumerable<string> sums =
            IsLogarithm ? model.Trees.Select(tree => AddEnsemble(inputs, [tree])) : [AddEnsemble(inputs, model.Trees)];
        return graph.Cast(graph.Sum(sums.Prepend(graph.Constant(model.BaseMargins, 1, model.Outputs))), OnnxType.Double);
    }

    private static string KeyOf(TreeNode split) => split.RightLevels is not { } levels ? $"{split.Feature}"
        : $"{split.Feature} {split.MissingGoesLeft} {InvariantText.Join(' ', levels)}";

    private int CountLevels(TreeNode split) => model.Features[split.Feature].Levels!.Count;

    private string AddInputs(string values, TreeNode[] splits)
    {
        Array.ForEach(splits, split => _positions.Add(KeyOf(split), _positions.Count + 1));
        if (splits[0].RightLevels is null)
        {
            return graph.Cast(graph.Clamp(values, -TreeModel.MagnitudeMax, TreeModel.MagnitudeMax), OnnxType.Float);
        }

        float[] levels = [.. Enumerable.Range(0, CountLevels(splits[0])), float.NaN];
        float[] sides = [.. levels.SelectMany(level => splits.Select(split => split.GoesLeft(level) ? 0f : 1f))];
        return graph.LookUp(graph.Constant(sides, levels.Length, splits.Length), values);
    }

    private string AddEnsemble(string features, IReadOnlyList<Tree> trees)
    {
        (long Tree, long Id, TreeNode Node)[] nodes =
            [.. trees.SelectMany((tree, index) => tree.Nodes.Select((node, id) => ((long)index, (long)id, node)))];
        (long Tree, long Id, TreeNode Node)[] leaves = Array.FindAll(nodes, each => each.Node.IsLeaf);
        long[] OfSplits(Func<TreeNode, int> value) => Array.ConvertAll(nodes, each => each.Node.IsLeaf ? 0L : value(each.Node));
        return graph.MachineLearningNode(
            "TreeEnsembleRegressor", [features], ("n_targets", (long)model.Outputs),
            ("nodes_treeids", Array.ConvertAll(nodes, each => each.Tree)),
            ("nodes_nodeids", Array.ConvertAll(nodes, each => each.Id)),
            ("nodes_modes", Array.ConvertAll(nodes, each => each.Node.IsLeaf ? "LEAF" : "BRANCH_LT")),
            ("nodes_featureids", OfSplits(node => _positions[KeyOf(node)])),
            ("nodes_values", Array.ConvertAll(nodes, each => each.Node.RightLevels is null ? each.Node.Value : 0.5f)),
            ("nodes_truenodeids", OfSplits(node => node.Left)), ("nodes_falsenodeids", OfSplits(node => node.Left + 1)),
            ("nodes_missing_value_tracks_true", OfSplits(node => node.MissingGoesLeft ? 1 : 0)),
            ("target_treeids", Array.ConvertAll(leaves, each => each.Tree)),
            ("target_nodeids", Array.ConvertAll(leaves, each => each.Id)),
            ("target_ids", Array.ConvertAll(leaves, each => each.Tree % model.Outputs)),
            ("target_weights", Array.ConvertAll(leaves, each => each.Node.Value)));
    }
}
