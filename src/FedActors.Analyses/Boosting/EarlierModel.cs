using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.Boosting;

/// <summary>Translates the model that a run continues from to the columns and levels of the new study, by their names.</summary>
internal static class EarlierModel
{
    /// <summary>Returns the model with the study's features. Levels that only the earlier model has are appended to them.</summary>
    /// <exception cref="AnalysisException">The model has another label, or splits on a column that the study lacks.</exception>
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
        return model with
        {
            Label = problem.Label, Features = features, Trees = [.. model.Trees.Select(tree => new Tree([.. tree.Nodes.Select(Move)]))],
        };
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

        if (old.Levels is null)
        {
            return (feature, []);
        }

        var known = new CategoryIndex(now.Levels!);
        features[feature] = now with { Levels = [.. now.Levels!, .. old.Levels.Where(level => known.Of(level) < 0)] };
        return (feature, [.. old.Levels.Select(new CategoryIndex(features[feature].Levels!).Of)]);
    }

    private static string Describe(StudyColumn label) =>
        $"\"{label.Name}\" as {(label.Levels is { } levels ? $"one of {Cells.List(levels)}" : "a number")}";

    private static AnalysisException Mismatch(string problem) =>
        new($"the earlier model does not fit: {problem} Use matching tables, or remove model.from.") { Setting = "from" };
}
