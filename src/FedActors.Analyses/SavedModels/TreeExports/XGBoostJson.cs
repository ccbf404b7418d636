using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.TreeExports;

/// <summary>
/// Writes boosted trees in the JSON format of XGBoost 3.1 and later. The levels of categories are stored as strings, so XGBoost
/// recodes a data frame's categories by name. The text is built directly, because XGBoost's parser does not decode \u escapes
/// and rejects a float that is written as an integer.
/// </summary>
internal static class XGBoostJson
{
    /// <summary>The name of the Python module that converts a table to the model's inputs.</summary>
    public const string ModuleName = "fedactors_xgboost.py";

    public static void WriteModule(Stream destination)
    {
        using Stream module = typeof(XGBoostJson).Assembly.GetManifestResourceStream(ModuleName)!;
        module.CopyTo(destination);
    }

    /// <summary>Returns the features' names without the characters that XGBoost forbids.</summary>
    public static IReadOnlyList<string> FeatureNames(TreeModel model)
    {
        HashSet<string> taken = [.. model.Features.Select(column => column.Name)];
        string Free(string name) => taken.Add(name) ? name : Free($"{name}_");
        return [.. model.Features.Select(column =>
            column.Name.Replace('[', '(').Replace(']', ')').Replace('<', '_') is var name && name == column.Name ? name : Free(name))];
    }

    public static byte[] Write(TreeModelFile file)
    {
        TreeModel model = file.Model;
        (float[] scores, float residual) = BaseScores(model);
        int classes = model.Objective == TreeObjective.Softmax ? model.Outputs : 0, features = model.Features.Count;
        string trees = Members(
            ("cats", Categories(model.Features)),
            ("gbtree_model_param", Parameters(("num_parallel_tree", 1), ("num_trees", model.Trees.Count))),
            ("iteration_indptr", List(Enumerable.Range(0, (model.Trees.Count / model.Outputs) + 1).Select(i => i * model.Outputs))),
            ("tree_info", List(Enumerable.Range(0, model.Trees.Count).Select(tree => tree % model.Outputs))),
            ("trees", List(model.Trees.Select((tree, id) => TreeOf(tree.Nodes, id, features, id == 0 ? residual : 0)))));
        (string, string)[] privacy = file.Privacy is { } statement ? [("privacy", Text(statement))] : [];
        string learner = Members(
            ("attributes", Members(
                [("fedactors.schema", Text(SchemaJson.Write(file.Schema))), ("fedactors.words", Text(Words(file))), .. privacy])),
            ("feature_names", List(FeatureNames(model).Select(Text))),
            ("feature_types", List(model.Features.Select(column => Text(column.Levels is null ? "float" : "c")))),
            ("gradient_booster", Members(("model", trees), ("name", Text("gbtree")))),
            ("learner_model_param", Parameters(
                ("base_score", Floats(scores)), ("boost_from_average", 0), ("num_class", classes), ("num_feature", features),
                ("num_target", 1))),
            ("objective", classes > 0
                ? Members(("name", Text("multi:softprob")), ("softmax_multiclass_param", Parameters(("num_class", classes))))
                : Members(
                    ("name", Text(model.Objective == TreeObjective.Logistic ? "binary:logistic" : "reg:squarederror")),
                    ("reg_loss_param", Parameters(("scale_pos_weight", 1))))));
        return Encoding.UTF8.GetBytes(Members(("learner", learner), ("version", "[3,1,0]")));
    }

    /// <summary>The reader's vocabulary, so that the Python module needs no copy of it.</summary>
    private static string Words(TreeModelFile file) => Members(
        ("missing", Text(new Cells(file.MissingWords).MissingPattern())), ("stated", List(file.MissingWords.Select(Text))),
        ("numbers", List(new Cells(file.MissingWords).Numbers)),
        ("yes", List(Wording.WordsFor(true).Select(Text))), ("no", List(Wording.WordsFor(false).Select(Text))));

    /// <summary>
    /// XGBoost stores a logistic base margin as a float32 probability, which is imprecise near 1. The returned residual is the
    /// part of the margin that this conversion loses; it is added to the leaves of the first tree.
    /// </summary>
    private static (float[] Scores, float Residual) BaseScores(TreeModel model)
    {
        if (model.Objective != TreeObjective.Logistic)
        {
            return (model.BaseMargins, 0);
        }

        float probability = Math.Clamp(1 / (1 + MathF.Exp(-model.BaseMargins[0])), 1e-5f, 1 - 1e-5f);
        return ([probability], model.BaseMargins[0] + MathF.Log((1 / probability) - 1));
    }

    private static string TreeOf(TreeNode[] nodes, int id, int features, float shift)
    {
        int[] sets = [.. Enumerable.Range(0, nodes.Length).Where(node => nodes[node].RightLevels is not null)];
        int[] sizes = Array.ConvertAll(sets, node => nodes[node].RightLevels!.Length);
        int end = 0;
        return Members(
            ("base_weights", Floats(nodes.Select(node => node.IsLeaf ? node.Value + shift : 0))),
            ("categories", List(sets.SelectMany(node => nodes[node].RightLevels!))), ("categories_nodes", List(sets)),
            ("categories_segments", List(sizes.Select(size => (end += size) - size))), ("categories_sizes", List(sizes)),
            ("default_left", List(nodes.Select(node => node.MissingGoesLeft ? 1 : 0))), ("id", $"{id}"),
            ("left_children", List(nodes.Select(node => node.IsLeaf ? -1 : node.Left))),
            ("loss_changes", Floats(nodes.Select(node => node.Gain))),
            ("parents", List(nodes.SelectMany((node, index) => Enumerable.Repeat(index, node.IsLeaf ? 0 : 2)).Prepend(int.MaxValue))),
            ("right_children", List(nodes.Select(node => node.IsLeaf ? -1 : node.Left + 1))),
            ("split_conditions", Floats(nodes.Select(node => node.IsLeaf ? node.Value + shift : node.Value))),
            ("split_indices", List(nodes.Select(node => Math.Max(0, node.Feature)))),
            ("split_type", List(nodes.Select(node => node.RightLevels is null ? 0 : 1))),
            ("sum_hessian", Floats(nodes.Select(node => node.Cover))),
            ("tree_param", Parameters(("num_deleted", 0), ("num_feature", features), ("num_nodes", nodes.Length), ("size_leaf_vector", 1))));
    }

    /// <summary>
    /// Encodes each feature's levels as an Arrow string array, together with their sort order when compared as signed bytes.
    /// </summary>
    private static string Categories(IReadOnlyList<StudyColumn> features)
    {
        static sbyte[] Bytes(string level) => Array.ConvertAll(Encoding.UTF8.GetBytes(level), value => (sbyte)value);
        static IEnumerable<int> Offsets<T>(T[][] parts) => parts.Length == 0 ? []
            : parts.Aggregate(new List<int> { 0 }, (offsets, part) => [.. offsets, offsets[^1] + part.Length]);
        sbyte[][][] columns = features.All(column => column.Levels is null) ? []
            : [.. features.Select(column => (column.Levels ?? []).Select(Bytes).ToArray())];
        var order = Comparer<sbyte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));
        return Members(
            ("enc", List(columns.Select(levels =>
                Members(("offsets", List(Offsets(levels))), ("values", List(levels.SelectMany(level => level))))))),
            ("feature_segments", List(Offsets(columns))),
            ("sorted_idx", List(columns.SelectMany(levels => Enumerable.Range(0, levels.Length).OrderBy(i => levels[i], order)))));
    }

    private static string Members(params IEnumerable<(string Name, string Json)> members) =>
        $"{{{string.Join(',', members.Select(member => $"{Text(member.Name)}:{member.Json}"))}}}";

    private static string Parameters(params IEnumerable<(string Name, object Value)> parameters) =>
        Members(parameters.Select(parameter => (parameter.Name, Text($"{parameter.Value}"))));

    private static string List<T>(IEnumerable<T> items) => $"[{InvariantText.Join(',', items)}]";

    private static string Floats(IEnumerable<float> values) =>
        List(values.Select(value => $"{value:R}" is var text && text.AsSpan().ContainsAny('.', 'E') ? text : $"{text}.0"));

    private static string Text(string text) => "\"" + string.Concat(text.Select(letter => letter switch
    {
        '"' or '\\' => $"\\{letter}",
        '\n' => "\\n",
        '\r' => "\\r",
        '\t' => "\\t",
        < ' ' => $"\\u{(int)letter:x4}",
        _ => $"{letter}",
    })) + "\"";
}
