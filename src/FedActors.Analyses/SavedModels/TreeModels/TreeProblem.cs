namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>
/// The options of boosted trees, resolved against the columns of a study. The seed node and all sites derive identical values.
/// </summary>
internal sealed class TreeProblem
{
    /// <exception cref="AnalysisException">The options do not match the study's columns.</exception>
    /// <param name="growsTrees">False if the problem only describes a contest's table, which may be too large for trees.</param>
    public TreeProblem(TreeOptions options, Study study, bool growsTrees = true)
    {
        (Options, Study, Label) = (options, study, study.Column(options.Label));
        Features = [.. study.Columns.Where(column =>
            column != Label && !column.IsAuxiliary && Wording.Key(column.Name) != Study.SiteColumn)];
        if (Features.Count == 0 || (growsTrees && Features.Count > TreeOptions.FeaturesMax))
        {
            throw new AnalysisException($"trees need 1 to {TreeOptions.FeaturesMax} feature columns besides \"{Label.Name}\", "
                + $"found {Features.Count}. Check data.ignored{(Features.Count > 0 ? ", or use model.kind = auto" : "")}.");
        }

        if (growsTrees && !options.IsRegression && Classes > TreeOptions.ClassesMax)
        {
            throw new AnalysisException($"trees need 2 to {TreeOptions.ClassesMax} classes in \"{Label.Name}\", found {Classes}. "
                + "Use model.kind = auto, or set data.csv.regression = true to predict a number.");
        }

        Objective = ObjectiveOf(options, Label);
        Outputs = Objective == TreeObjective.Softmax ? Label.Levels!.Count : 1;
        (Monotone, StatedEdges) = (new int[Features.Count], new float[]?[Features.Count]);
        Constrain("increasing", options.Increasing, 1);
        Constrain("decreasing", options.Decreasing, -1);
        foreach ((string name, float[] edges) in options.Edges)
        {
            StatedEdges[NumericFeature(name, TreeOptions.EdgesPrefix + name)] = edges;
        }

        CheckClassWeights();
    }

    public TreeOptions Options { get; }

    public Study Study { get; }

    public StudyColumn Label { get; }

    public IReadOnlyList<StudyColumn> Features { get; }

    public TreeObjective Objective { get; }

    /// <summary>The number of margins per row, which is also the number of trees per iteration.</summary>
    public int Outputs { get; }

    /// <summary>The number of trees whose splits are searched for in an iteration.</summary>
    public int GrownTrees => Options.SharesSplits ? 1 : Outputs;

    /// <summary>The number of classes, or 0 for regression.</summary>
    public int Classes => Label.Levels?.Count ?? 0;

    /// <summary>The constraint on each feature: 1 for increasing, -1 for decreasing, 0 for none.</summary>
    public int[] Monotone { get; }

    public float[]?[] StatedEdges { get; }

    /// <summary>The minimum number of rows in a leaf.</summary>
    public int LeafRowsMin => Math.Max(Options.MinRows, Study.Fit.RowsMin);

    private static TreeObjective ObjectiveOf(TreeOptions options, StudyColumn label) => (options.IsRegression, label.Levels) switch
    {
        (true, null) => options.IsPoisson ? TreeObjective.Poisson : TreeObjective.SquaredError,
        (true, { } levels) => throw new AnalysisException(
            $"regression needs numbers in \"{label.Name}\", found {Quote.List(levels)}. Set data.csv.regression = false."),
        (false, { Count: 2 }) => TreeObjective.Logistic,
        (false, { Count: > 2 }) => TreeObjective.Softmax,
        (false, var levels) => throw new AnalysisException(
            $"trees need 2 to {TreeOptions.ClassesMax} classes in \"{label.Name}\", found {levels?.Count ?? 0}. "
            + "To predict a number, set data.csv.regression = true."),
    };

    private void Constrain(string setting, IReadOnlyList<string> columns, int direction)
    {
        foreach (string name in columns)
        {
            int feature = NumericFeature(name, setting);
            string? problem = Objective == TreeObjective.Softmax
                ? $"a monotone constraint requires a binary or numeric label, but \"{Label.Name}\" has {Outputs} classes."
                : Monotone[feature] == -direction ? $"\"{name}\" cannot be both increasing and decreasing." : null;
            Monotone[feature] = problem is null ? direction : throw new AnalysisException(problem) { Setting = setting };
        }
    }

    private int NumericFeature(string name, string setting)
    {
        int feature = Study.Find(name) is { } column ? Features.ToList().IndexOf(column) : -1;
        string? problem = feature < 0
            ? $"\"{name}\" is not a feature. The features are {Quote.List([.. Features.Select(each => each.Name)])}."
            : Features[feature].Levels is not null ? $"\"{name}\" is a category, but this setting needs a numeric column." : null;
        return problem is null ? feature : throw new AnalysisException(problem) { Setting = setting };
    }

    private void CheckClassWeights()
    {
        IReadOnlyList<double> weights = Options.ClassWeights;
        string? problem = weights.Count == 0 && !Options.BalancesClasses ? null
            : Classes == 0 ? "class weights cannot be used with regression, which has no classes."
            : weights.Count > 0 && (weights.Count != Classes || weights.Any(weight => weight is < 1e-6 or > 1e6))
            ? $"expected {Classes} weights from 0.000001 to 1000000, one for each of the classes "
                + $"{Quote.List(Label.Levels!)}." : null;
        if (problem is not null)
        {
            throw new AnalysisException(problem) { Setting = "class-weights" };
        }
    }
}
