namespace FedActors.Configuration.Options;

/// <summary>What a source has read or generated for the sites of one process.</summary>
/// <param name="LocalTest">Each site's held-out examples. A set may be empty.</param>
/// <param name="ClassNames">The name of each class; null if the classes are only numbered.</param>
internal record SiteExamples(
    IReadOnlyList<ExampleSet> Train, ExampleSet Test, IReadOnlyList<ExampleSet> LocalTest, IReadOnlyList<string>? ClassNames)
{
    /// <summary>The inputs and classes that model files record; null if the source does not name them.</summary>
    public Schema? Schema { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Names the files that are skipped because they are damaged.</summary>
    public IReadOnlyList<string> FileWarnings { get; init; } = [];

    /// <inheritdoc cref="LabelledImages.Sliver"/>
    public string? Sliver { get; init; }

    /// <summary>The findings on the classes that a source with all sites' examples has left out.</summary>
    public IReadOnlyList<Finding> ScarceClasses { get; init; } = [];

    /// <summary>The notes and the warnings. The examples of several sites have each warning only once.</summary>
    public virtual IReadOnlyList<string> Lines => [.. Notes, .. FileWarnings.Select(warning => $"warning: {warning}")];

    /// <summary>A warning if the examples follow each other in time but are tested at random; otherwise null.</summary>
    public virtual string? SeriesWarning => null;

    /// <summary>The group, such as the person, of each site's training examples; null if they are independent.</summary>
    public IReadOnlyList<int[]>? Groups { get; init; }

    public bool HasGroups => Groups is not null;

    /// <summary>The sites' names if they are real sites; null if the examples are divided artificially.</summary>
    public IReadOnlyList<string>? Names { get; init; }

    /// <summary>The name of the site of each example of <see cref="Test"/>, or null.</summary>
    public string[]? TestKeys { get; init; }

    /// <summary>Whether <see cref="Test"/> pools the sites' own examples. Otherwise, no site has them.</summary>
    public bool TestsAtSites
    {
        get => field || (Names is not null && TestKeys is not null);
        init;
    }

    /// <summary>The groups of <see cref="Test"/> and of each <see cref="LocalTest"/>; null without groups.</summary>
    public (int[] Pooled, int[][] Local)? HeldOutGroups { get; init; }

    /// <inheritdoc cref="ModelEvidence.GroupSize"/>
    public int GroupSize => HeldOutGroups is { Pooled: var groups } ? People.Of(groups).RowsTypical : 1;

    public static SiteExamples Wrap(SiteSets sets) =>
        new(sets.Train, sets.PooledTest, sets.Test, ClassNames: null) { TestsAtSites = true };

    /// <summary>Returns the findings on the data, for the run's summary.</summary>
    public virtual Finding[] CheckData(FederationOptions run) => [.. ScarceClasses];

    /// <inheritdoc cref="ModelEvidence.Confirmations"/>
    public virtual Confirmation[]? ListConfirmations(FederationOptions run) => null;

    /// <summary>Returns the notes on what the choice of test examples relies on.</summary>
    public virtual string[] DescribeSplit(FederationOptions run) => [];

    /// <summary>Returns the notes on the order in which a user's network receives the features.</summary>
    public virtual string[] DescribeOrder(FederationOptions run) => [];

    /// <summary>Adds what model files record about the examples.</summary>
    public virtual ModelCard AddTo(ModelCard card, FederationOptions run) => card with { Schema = Schema };

    /// <summary>Returns the examples that a site has held out or, if there are none, its part of the pooled ones.</summary>
    public (ExampleSet Rows, int[]? Groups) OwnTestOf(int site)
    {
        if (LocalTest[site].Count > 0)
        {
            return (LocalTest[site], HeldOutGroups?.Local[site]);
        }

        int[] own = [.. Enumerable.Range(0, Test.Count)
            .Where(row => Train.Count == 1 || (Names is not null && TestKeys![row] == Names[site]))];
        return (Test.Subset(own), HeldOutGroups is { Pooled: var groups } ? Array.ConvertAll(own, row => groups[row]) : null);
    }

    public PartitionChart Picture()
    {
        PartitionInput input = Train[0].IsClassification
            ? PartitionInput.Labelled([.. Train.SelectMany(set => set.Labels.ToArray())], Train[0].ClassCount)
            : PartitionInput.Unlabelled(Train.Sum(set => set.Count));
        var held = new int[Train.Count][];
        int next = 0;
        for (int centre = 0; centre < held.Length; centre++)
        {
            held[centre] = [.. Enumerable.Range(next, Train[centre].Count)];
            next += Train[centre].Count;
        }

        return new PartitionChart(new PartitionSummary(input, held), ClassNames);
    }
}
