using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.TreeFiles;

/// <summary>
/// An ensemble as float32 tensors. The nodes of all trees are stored consecutively in breadth-first order, which determines the
/// child indices. Empty tensors are omitted.
/// </summary>
internal sealed class TreeTensors
{
    private const string BaseMargins = "base_margins", Sizes = "tree_sizes", RightLevels = "right_levels";

    private static readonly (string Name, Converter<TreeNode, float> ValueOf)[] NodeTensors =
    [
        ("nodes.feature", node => node.Feature), ("nodes.value", node => node.Value),
        ("nodes.missing_left", node => node.MissingGoesLeft ? 1 : 0), ("nodes.right_level_count", node => node.RightLevels?.Length ?? 0),
        ("nodes.cover", node => node.Cover), ("nodes.gain", node => node.Gain),
    ];

    private readonly IReadOnlyList<StudyColumn> _features;
    private readonly float[][] _nodes;
    private readonly float[] _levels;
    private int _nextNode, _nextLevel;

    private TreeTensors(IReadOnlyList<StudyColumn> features, float[][] nodes, float[] levels) =>
        (_features, _nodes, _levels) = (features, nodes, levels);

    /// <param name="further">Tensors to store beside the trees.</param>
    public static ModelVector Of(TreeModel model, params (string Name, float[] Values)[] further)
    {
        TreeNode[] nodes = Join([.. model.Trees.Select(tree => tree.Nodes)]);
        (string Name, float[] Values)[] tensors =
        [
            (BaseMargins, model.BaseMargins), (Sizes, [.. model.Trees.Select(tree => (float)tree.Nodes.Length)]),
            .. NodeTensors.Select(tensor => (tensor.Name, Array.ConvertAll(nodes, tensor.ValueOf))),
            (RightLevels, [.. nodes.SelectMany(node => node.RightLevels ?? []).Select(level => (float)level)]),
            .. further,
        ];
        tensors = Array.FindAll(tensors, tensor => tensor.Values.Length > 0);
        return new ModelVector(
            ModelShape.Of([.. tensors.Select(tensor => (tensor.Name, (int[])[tensor.Values.Length]))]),
            Join(Array.ConvertAll(tensors, tensor => tensor.Values)));
    }

    /// <exception cref="InvalidDataException">The tensors do not form a valid ensemble for these columns.</exception>
    public static TreeModel Read(ModelVector tensors, StudyColumn label, IReadOnlyList<StudyColumn> features)
    {
        float[] Values(string name) => tensors.Shape.Find(name) is { } tensor ? tensors[tensor].ToArray() : [];
        (float[] margins, float[] sizes) = (Values(BaseMargins), Values(Sizes));
        var reader = new TreeTensors(features, [.. NodeTensors.Select(tensor => Values(tensor.Name))], Values(RightLevels));
        int outputs = label.Levels is { Count: > 2 } classes ? classes.Count : 1;
        double nodes = sizes.Sum(size => (double)size);
        Require(Array.TrueForAll(tensors.Values.ToArray(), float.IsFinite), "a tensor contains a non-finite value");
        Require(margins.Length == outputs, $"{BaseMargins} has {margins.Length} values, but the label needs {outputs}");
        Require(sizes.Length % outputs == 0, $"{sizes.Length} trees cannot be divided among {outputs} classes");
        Require(reader._nodes.All(values => values.Length == nodes), $"{Sizes} lists {nodes} nodes, but a tensor has a "
            + $"different length");
        Tree[] trees = [.. sizes.Select(reader.ReadTree)];
        Require(reader._nextLevel == reader._levels.Length, $"{RightLevels} has more values than the splits use");
        TreeObjective objective = label.Levels is null ? TreeObjective.SquaredError
            : outputs == 1 ? TreeObjective.Logistic : TreeObjective.Softmax;
        return new TreeModel(objective, label, features, margins, trees);
    }

    /// <summary>Allocates only the result, because the trees of many classes have millions of values.</summary>
    private static T[] Join<T>(T[][] parts)
    {
        var all = new T[parts.Sum(part => part.Length)];
        for (int at = 0, start = 0; at < parts.Length; start += parts[at++].Length)
        {
            parts[at].CopyTo(all, start);
        }

        return all;
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new InvalidDataException(problem);
        }
    }

    private static int Integer(float value, int min, int max, string meaning) => float.IsInteger(value) && value >= min && value <= max
        ? (int)value : throw new InvalidDataException($"{meaning} is {value}; expected a whole number from {min} to {max}");

    private Tree ReadTree(float size)
    {
        var nodes = new TreeNode[Integer(size, 1, _nodes[0].Length - _nextNode, "the size of a tree")];
        int reached = 1, depth = 0, levelEnd = 1;
        for (int index = 0; index < nodes.Length; index++)
        {
            Require(index < reached, "a tree has a node without a parent");
            (depth, levelEnd) = index == levelEnd ? (depth + 1, reached) : (depth, levelEnd);
            nodes[index] = ReadNode(_nextNode++, reached);
            reached += nodes[index].IsLeaf ? 0 : 2;
        }

        Require(reached == nodes.Length, "a tree has a split without children");
        Require(nodes.Skip(1).All(node => node.Cover > 0), "a node's cover is not positive");
        Require(depth <= TreeOptions.DepthMax, $"a tree has depth {depth}; the limit is {TreeOptions.DepthMax}");
        return new Tree(nodes);
    }

    private TreeNode ReadNode(int at, int left)
    {
        int feature = Integer(_nodes[0][at], -1, _features.Count - 1, "the feature of a node");
        int known = feature < 0 ? 0 : _features[feature].Levels?.Count ?? 0;
        int listed = Integer(
            _nodes[3][at], Math.Min(1, known), Math.Min(known, _levels.Length - _nextLevel), "the number of categories in a split");
        return new TreeNode(feature, _nodes[1][at], feature < 0 ? -1 : left)
        {
            MissingGoesLeft = Integer(_nodes[2][at], 0, 1, "the direction of missing values") == 1,
            RightLevels = known == 0 ? null : ReadLevels(listed, known), Cover = _nodes[4][at], Gain = _nodes[5][at],
        };
    }

    private int[] ReadLevels(int count, int known)
    {
        var levels = new int[count];
        for (int i = 0; i < count; i++)
        {
            levels[i] = Integer(_levels[_nextLevel++], i == 0 ? 0 : levels[i - 1] + 1, known - 1, "a level of a split");
        }

        return levels;
    }
}
