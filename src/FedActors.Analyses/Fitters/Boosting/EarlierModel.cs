using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Maps the columns and levels of an earlier model to those of the new study by name, so that training can continue from that
/// model.
/// </summary>
internal static class EarlierModel
{
    /// <summary>
    /// Returns the model expressed in the study's features. Levels that only the earlier model has are appended to each
    /// feature's levels.
    /// </summary>
    /// <exception cref="AnalysisException">
    /// The model predicts a different label, or splits on a column that the study lacks.
    /// </exception>
    public static TreeModel Translate(TreeModel model, TreeProblem problem)
    {
        static IEnumerable<string> Keys(StudyColumn column) => column.Levels?.Select(CategoryKey.Of) ?? [];
        if (Wording.Key(model.Label.Name) != Wording.Key(problem.Label.Name) || !Keys(model.Label).SequenceEqual(Keys(problem.Label)))
        {
            throw Mismatch($"it predicts {Describe(model.Label)}, but this run predicts {Describe(problem.Label)}.");
        }

        StudyColumn[] features = [.. problem.Features];
        Dictionary<int, (int Feature, int[] Levels)> places = model.Trees.SelectMany(tree => tree.Nodes).Where(node => !node.IsLeaf)
            .Select(node => node.Feature).Distinct().Order().ToDictionary(index => index, index => Place(model.Features[index], features));
        TreeNode Move(TreeNode node) => node.IsLeaf ? node : node with
        {
            Feature = places[node.Feature].Feature,
            RightLevels = node.RightLevels?.Select(level => places[node.Feature].Levels[level]).Order().ToArray(),
        };
        Dictionary<int, int[]> unknown = places.Values.ToDictionary(
            place => place.Feature, place => Enumerable.Range(0, features[place.Feature].Levels?.Count ?? 0).Except(place.Levels).ToArray());
        Tree[] trees = [.. model.Trees.Select(tree => AsMissing(new Tree([.. tree.Nodes.Select(Move)]), feature => unknown[feature]))];
        Array.ForEach(trees, tree => RequireMonotone(tree, 0, problem));
        return model with { Label = problem.Label, Features = features, Trees = trees };
    }

    /// <summary>
    /// Adapts a tree of this run so that levels known only to the earlier model are treated as missing values, as they were
    /// during training.
    /// </summary>
    public static Tree Extend(Tree tree, TreeModel earlier, TreeProblem problem) => AsMissing(tree, feature =>
        Enumerable.Range(0, earlier.Features[feature].Levels!.Count).Skip(problem.Features[feature].Levels!.Count));

    private static Tree AsMissing(Tree tree, Func<int, IEnumerable<int>> levelsOf) => new(
    [
        .. tree.Nodes.Select(node => node is { RightLevels: { } levels, MissingGoesLeft: false }
            ? node with { RightLevels = [.. levels.Concat(levelsOf(node.Feature)).Order()] } : node),
    ]);

    /// <summary>
    /// Checks that the leaf values under each constrained split satisfy the monotone constraint. Returns the range of the leaf
    /// values.
    /// </summary>
    private static (float Min, float Max) RequireMonotone(Tree tree, int index, TreeProblem problem)
    {
        TreeNode node = tree.Nodes[index];
        if (node.IsLeaf)
        {
            return (node.Value, node.Value);
        }

        (float Min, float Max) left = RequireMonotone(tree, node.Left, problem), right = RequireMonotone(tree, node.Left + 1, problem);
        return problem.Monotone[node.Feature] switch { > 0 => left.Max <= right.Min, < 0 => left.Min >= right.Max, _ => true }
            ? (Math.Min(left.Min, right.Min), Math.Max(left.Max, right.Max))
            : throw new AnalysisException("the earlier model violates this run's monotone constraint on "
                + $"\"{problem.Features[node.Feature].Name}\". Remove the constraint, or remove the model.from "
                + "setting.") { Setting = "from" };
    }

    private static (int Feature, int[] Levels) Place(StudyColumn old, StudyColumn[] features)
    {
        int feature = Array.FindIndex(features, column => Wording.Key(column.Name) == Wording.Key(old.Name));
        if (feature < 0)
        {
            throw Mismatch($"it splits on \"{old.Name}\", which is not a feature of this run.");
        }

        StudyColumn now = features[feature];
        if ((old.Levels is null) != (now.Levels is null) || old.IsDate != now.IsDate || old.Unit != now.Unit)
        {
            throw Mismatch($"\"{old.Name}\" has a different type or unit in this run's tables.");
        }

        if (old.Slot is { } slot && !slot.Fits(now.Slot))
        {
            throw Mismatch($"its vector {slot.Vector} has {slot.Describe()}, but this run's has {now.Slot!.Describe()}.");
        }

        if (old.Levels is null)
        {
            return (feature, []);
        }

        var known = new CategoryIndex(now.Levels!);
        features[feature] = now with { Levels = [.. now.Levels!, .. old.Levels.Where(level => known.Of(level) < 0)] };
        return (feature, [.. old.Levels.Select(new CategoryIndex(features[feature].Levels!).Of)]);
    }

    private static string Describe(StudyColumn label) =>
        $"\"{label.Name}\" as {(label.Levels is { } levels ? $"one of {Quote.List(levels)}" : "a number")}";

    private static AnalysisException Mismatch(string problem) =>
        new($"the earlier model is incompatible: {problem} Use matching tables, or remove model.from.") { Setting = "from" };
}
