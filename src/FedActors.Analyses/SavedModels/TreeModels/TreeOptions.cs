namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>The validated settings of boosted trees. Defaults are XGBoost's, except for the learning rate.</summary>
internal sealed record TreeOptions(string Label, bool IsRegression)
{
    public const int CountMax = 10_000, DepthMax = 12, BinsMax = 256, ClassesMax = 100, FeaturesMax = 2000;

    /// <summary>Deep levels have most of a tree's nodes, but their few rows need no fine bins.</summary>
    public const int UsualDeepBins = 8;

    /// <summary>The prefix of the settings that list a column's bin edges. The column's name follows the prefix.</summary>
    public const string EdgesPrefix = "edges.";

    /// <summary>The setting that has <see cref="TestedShare"/>. No run file can state it.</summary>
    public const string TestedShareSetting = "tested-share";

    /// <summary>The number of boosting iterations. With three or more classes, each iteration grows one tree per class.</summary>
    public int Count { get; init; } = 100;

    /// <summary>Whether validation rows choose the number of iterations, up to <see cref="Count"/>.</summary>
    public bool IsAutomatic { get; init; }

    public int Depth { get; init; } = 6;

    public double LearningRate { get; init; } = 0.1;

    /// <summary>The L2 penalty on leaf values (lambda).</summary>
    public double L2 { get; init; } = 1;

    /// <summary>The minimum gain of a split (gamma).</summary>
    public double MinGain { get; init; }

    /// <summary>The minimum sum of Hessians in a leaf.</summary>
    public double MinChildWeight { get; init; } = 1;

    /// <summary>The minimum number of rows in a leaf. The disclosure threshold applies instead if it is higher.</summary>
    public int MinRows { get; init; } = 1;

    public int Bins { get; init; } = BinsMax;

    /// <summary>
    /// The merged bins of a number at the root of a staggered tree. Each level halves them. With 0, all levels have the same
    /// bins. This property is not a setting.
    /// </summary>
    public int RootBins { get; init; }

    /// <summary>The least to which the levels halve <see cref="RootBins"/>. This property is not a setting.</summary>
    public int DeepBins { get; init; } = UsualDeepBins;

    /// <summary>Whether the trees of a staggered iteration have the same splits. This property is not a setting.</summary>
    public bool SharesSplits { get; init; }

    /// <summary>
    /// The most pairs of siblings that a level of a tree may split; 0 for all. This property is not a setting.
    /// </summary>
    public int PairsMax { get; init; }

    public double RowShare { get; init; } = 1;

    public double ColumnShare { get; init; } = 1;

    public bool BalancesClasses { get; init; }

    /// <summary>One weight for each level of the label; empty if classes are not weighted.</summary>
    public IReadOnlyList<double> ClassWeights { get; init; } = [];

    public IReadOnlyList<string> Increasing { get; init; } = [];

    public IReadOnlyList<string> Decreasing { get; init; } = [];

    /// <summary>The configured bin edges by column, in ascending order.</summary>
    public IReadOnlyDictionary<string, float[]> Edges { get; init; } = new Dictionary<string, float[]>();

    /// <summary>The share of rows that are held out for test scores and early stopping.</summary>
    public double TestShare { get; init; }

    /// <summary>In a refit, the <see cref="TestShare"/> of the fit before it; otherwise 0.</summary>
    public double TestedShare { get; init; }

    /// <summary>The test metric that selects the number of trees, or null to keep all trees.</summary>
    public string? BestBy { get; init; }

    /// <summary>
    /// The number of iterations without improvement in <see cref="BestBy"/> after which training stops. A value of 0 disables
    /// this rule.
    /// </summary>
    public int Patience { get; init; }

    /// <summary>Training stops when <see cref="BestBy"/> reaches this value.</summary>
    public double? Target { get; init; }

    /// <summary>
    /// The <see cref="PageStore"/> key of the model to continue from, which is stored as UTF-8 JSON; null for a new model.
    /// </summary>
    public string? From { get; init; }

    /// <summary>Whether a numeric label has the Poisson loss. Only a contest sets this and the next two properties.</summary>
    public bool IsPoisson { get; init; }

    /// <summary>Whether each row's margins start from its values in the columns of <see cref="NameOffsets"/>.</summary>
    public bool HasOffsets { get; init; }

    /// <summary>Whether the latest rows of every group are held out, instead of the groups that end last.</summary>
    public bool SplitsByTimeAlone { get; init; }

    /// <summary>Whether the run leaves the number and the shape of the trees to FedActors.</summary>
    public bool IsUntuned => this is { IsAutomatic: true, Increasing: [], Decreasing: [], Edges.Count: 0, From: null }
        && Tuning == new TreeOptions(Label, IsRegression).Tuning;

    // MinRows is left out, because a local run states it to reproduce a cluster's model.
    private (int, double, double, double, double, int, double, double) Tuning =>
        (Depth, LearningRate, L2, MinGain, MinChildWeight, Bins, RowShare, ColumnShare);

    public static string NameOffsets(int output) => $"(offset {output})";

    /// <exception cref="AnalysisException">A setting is missing or out of range.</exception>
    public static TreeOptions Read(AnalysisSettings settings)
    {
        var options = new TreeOptions(settings.Text("label"), settings.Flag("regression"));
        double Number(string name, double fallback, double min, double max) =>
            settings.Number(name, fallback) is var value && value >= min && value <= max ? value
            : throw new AnalysisException($"expected a number from {min} to {max}, found {value}.") { Setting = name };
        bool isBalanced = settings.Texts("class-weights") is ["balanced"];
        return options with
        {
            Count = settings.WholeNumber("count", 1, CountMax, options.Count),
            IsAutomatic = settings.Flag("automatic"),
            Depth = settings.WholeNumber("depth", 1, DepthMax, options.Depth),
            LearningRate = Number("learning-rate", options.LearningRate, 1e-6, 1),
            L2 = Number("l2", options.L2, 0, 1e9),
            MinGain = Number("min-gain", options.MinGain, 0, 1e30),
            MinChildWeight = Number("min-child-weight", options.MinChildWeight, 0, 1e9),
            MinRows = settings.WholeNumber("min-rows", 1, int.MaxValue, options.MinRows),
            Bins = settings.WholeNumber("bins", 2, BinsMax, options.Bins),
            RowShare = Number("row-share", options.RowShare, 0.001, 1),
            ColumnShare = Number("column-share", options.ColumnShare, 0.001, 1),
            BalancesClasses = isBalanced,
            ClassWeights = isBalanced ? [] : settings.Numbers("class-weights"),
            Increasing = settings.Texts("increasing"),
            Decreasing = settings.Texts("decreasing"),
            Edges = settings.Names.Where(name => name.StartsWith(EdgesPrefix, StringComparison.Ordinal))
                .ToDictionary(name => name[EdgesPrefix.Length..], name => EdgesOf(settings, name)),
            TestShare = Number("test-share", 0, 0, 0.999),
            TestedShare = settings.Number(TestedShareSetting, 0),
            BestBy = settings.Has("best-by") ? settings.Text("best-by") : null,
            Patience = settings.WholeNumber("patience", 0, int.MaxValue, 0),
            Target = settings.Has("target") ? settings.Number("target") : null,
            From = settings.Has("from") ? settings.Text("from") : null,
        };
    }

    private static float[] EdgesOf(AnalysisSettings settings, string name)
    {
        float[] edges = [.. settings.Numbers(name).Select(TreeModel.FeatureValue)];
        return edges.Length is >= 1 and < BinsMax && edges.Zip(edges.Skip(1)).All(pair => pair.First < pair.Second) ? edges
            : throw new AnalysisException($"expected 1 to {BinsMax - 1} numbers in ascending order that remain distinct when "
                + "rounded to float32.")
            {
                Setting = name,
            };
    }
}
