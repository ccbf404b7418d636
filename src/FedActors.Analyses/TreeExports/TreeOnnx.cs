using FedActors.Analyses.TreeFiles;
using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.TreeExports;

/// <summary>
/// Writes boosted trees as an ONNX file with the inputs and outputs of <see cref="OnnxExport"/>. ONNX's tree ensemble operator
/// cannot test set membership, so each distinct categorical split becomes a feature that is 0 for left and 1 for right.
/// </summary>
internal sealed class TreeOnnx
{
    // The maximum number of values in the model, chosen to stay within the 2 GB file size limit of Protocol Buffers.
    private const long ValuesMax = 400_000_000;
    private const int ValuesPerNode = 20;

    private readonly TreeModelFile _file;
    private readonly OnnxGraph _graph;
    private readonly string _label, _scores;
    private readonly List<string> _features = [], _present = [];
    private readonly Dictionary<string, int> _positions = new(StringComparer.Ordinal);

    private TreeOnnx(TreeModelFile file)
    {
        string[] columns = [.. file.Schema.Columns.Select(column => column.Name)];
        string Free(string name) => columns.Contains(name) ? Free($"{name}_") : name;
        (_file, _label, _scores) = (file, Free("label"), Free(file.Schema.Label.IsClass ? "probabilities" : "value"));
        _graph = new OnnxGraph([.. columns, _label, _scores]);
    }

    private TreeModel Model => _file.Model;

    /// <exception cref="MalformedInputException">The model is too large for one file.</exception>
    public static byte[] Write(TreeModelFile file) => file.Model.Trees.SelectMany(tree => tree.Nodes)
        .Sum(node => ValuesPerNode + (node.RightLevels is null ? 0L : file.Model.Features[node.Feature].Levels!.Count)) <= ValuesMax
        ? new TreeOnnx(file).Write()
        : throw new MalformedInputException("ONNX", "the trees exceed the 2 GB file size limit. Use --format xgboost.");

    private static string KeyOf(TreeNode split) => split.RightLevels is not { } levels ? $"{split.Feature}"
        : $"{split.Feature} {split.MissingGoesLeft} {InvariantText.Join(' ', levels)}";

    private byte[] Write()
    {
        ILookup<int, TreeNode> splits = Model.Trees.SelectMany(tree => tree.Nodes).Where(node => node.RightLevels is not null)
            .DistinctBy(KeyOf).ToLookup(node => node.Feature);
        foreach ((int feature, SchemaColumn column) in _file.Schema.Columns.Index())
        {
            if (column.HasCategories)
            {
                AddCategory(column, [.. splits[feature]]);
            }
            else
            {
                AddNumber(column, feature);
            }
        }

        // Prepend a dummy feature, because the ensemble would have no input if all columns were categorical and none had a
        // split.
        string margins = Ensemble(Join([_present[0], .. _features]));
        string hasValue = Node("Greater", Node("ReduceMax", Join(_present), Axis()), Number(0));
        string scores = Model.Objective == TreeObjective.SquaredError ? margins : _graph.Node(
            "Softmax", [Model.Outputs > 1 ? margins : Join([Node("Mul", margins, Number(0)), margins])], ("axis", 1L));
        if (Model.Label.Levels is { } classes)
        {
            string name = Node("Gather", _graph.Constant(classes), _graph.Node("ArgMax", [scores], ("axis", 1L), ("keepdims", 0L)));
            _graph.Output(_label, Node("Where", Node("Squeeze", hasValue, Axis()), name, _graph.Constant([""])), OnnxType.Text, 0);
        }

        _graph.Output(_scores, Node("Where", hasValue, scores, Number(float.NaN)), OnnxType.Float, _file.Schema.OutputCount);
        return _graph.ToFile(_file.Card.ToNotes());
    }

    private void AddNumber(SchemaColumn column, int feature)
    {
        string Replace(string values, string test, float operand, float replacement) =>
            Node("Where", Node(test, values, Number(operand)), Number(replacement), values);
        string number = (column.Kind == ColumnKind.Date ? [] : new Cells(_file.MissingWords).Numbers).Aggregate(
            _graph.Input(column.Name, OnnxType.Float, 1), (values, missing) => Replace(values, "Equal", (float)missing, float.NaN));
        const float Max = TreeModel.MagnitudeMax;
        _features.Add(Replace(Replace(number, "Greater", Max, Max), "Less", -Max, -Max));
        _present.Add(Cast(Node("Not", Node("IsNaN", number)), OnnxType.Float));
        _positions.Add($"{feature}", _positions.Count + 1);
    }

    private void AddCategory(SchemaColumn column, TreeNode[] splits)
    {
        string text = _graph.Input(column.Name, OnnxType.Text, 1);
        int levels = column.Categories.Count;
        string matches = Cast(Join([.. column.Categories.Select(level =>
            _graph.Node("RegexFullMatch", [text], ("pattern", WordPattern.Of(level, column.Kind == ColumnKind.YesNo))))]), OnnxType.Float);

        // The code is the level index plus 1, or 0 for a missing or unknown value.
        string codes = _graph.Constant([.. Enumerable.Range(1, levels).Select(n => (float)n)], levels);
        string code = Node("ReduceMax", Node("Mul", matches, codes), Axis());
        _present.Add(code);
        if (splits.Length > 0)
        {
            float[] sides = [.. Enumerable.Range(-1, levels + 1)
                .SelectMany(level => splits.Select(split => split.GoesLeft(level < 0 ? float.NaN : level) ? 0f : 1f))];
            string index = Node("Squeeze", Cast(code, OnnxType.Int64), Axis());
            _features.Add(Node("Gather", _graph.Constant(sides, levels + 1, splits.Length), index));
            Array.ForEach(splits, split => _positions.Add(KeyOf(split), _positions.Count + 1));
        }
    }

    private string Ensemble(string features)
    {
        (long Tree, long Id, TreeNode Node)[] nodes =
            [.. Model.Trees.SelectMany((tree, index) => tree.Nodes.Select((node, id) => ((long)index, (long)id, node)))];
        (long Tree, long Id, TreeNode Node)[] leaves = Array.FindAll(nodes, each => each.Node.IsLeaf);
        long[] OfSplits(Func<TreeNode, int> value) => Array.ConvertAll(nodes, each => each.Node.IsLeaf ? 0L : value(each.Node));
        return _graph.MachineLearningNode(
            "TreeEnsembleRegressor", [features], ("n_targets", (long)Model.Outputs), ("base_values", Model.BaseMargins),
            ("nodes_treeids", Array.ConvertAll(nodes, each => each.Tree)), ("nodes_nodeids", Array.ConvertAll(nodes, each => each.Id)),
            ("nodes_modes", Array.ConvertAll(nodes, each => each.Node.IsLeaf ? "LEAF" : "BRANCH_LT")),
            ("nodes_featureids", OfSplits(node => _positions[KeyOf(node)])),
            ("nodes_values", Array.ConvertAll(nodes, each => each.Node.RightLevels is null ? each.Node.Value : 0.5f)),
            ("nodes_truenodeids", OfSplits(node => node.Left)), ("nodes_falsenodeids", OfSplits(node => node.Left + 1)),
            ("nodes_missing_value_tracks_true", OfSplits(node => node.MissingGoesLeft ? 1 : 0)),
            ("target_treeids", Array.ConvertAll(leaves, each => each.Tree)), ("target_nodeids", Array.ConvertAll(leaves, each => each.Id)),
            ("target_ids", Array.ConvertAll(leaves, each => each.Tree % Model.Outputs)),
            ("target_weights", Array.ConvertAll(leaves, each => each.Node.Value)));
    }

    private string Node(string type, params string[] inputs) => _graph.Node(type, inputs);

    private string Join(IReadOnlyList<string> parts) => _graph.Node("Concat", parts, ("axis", 1L));

    private string Cast(string values, OnnxType type) => _graph.Node("Cast", [values], ("to", (long)type));

    private string Number(float value) => _graph.Constant([value], 1, 1);

    private string Axis() => _graph.Constant([1L], 1);
}
