namespace FedActors.Federation.Tabular;

/// <summary>The rows of a dense model's tables, from which cross-validation holds out one fold at a time.</summary>
internal sealed record TableFolds(ModelSpec Spec, SiteExamples Examples)
{
    /// <summary>Returns null unless the task trains a dense model on tables.</summary>
    public static TableFolds? Find(TaskInputs? inputs) =>
        inputs is { Spec: { } spec, Examples: TableExamples { Train: [{ Picture: null }, ..] } rows } ? new(spec, rows) : null;

    /// <inheritdoc cref="TrainedFolds(ModelSpec, ExampleSet, int[], FoldTerms, int)"/>
    public TrainedFolds FoldsOf(int site, FoldTerms terms, int heldOutMin = 1) =>
        new(Spec, Examples.Train[site], Examples.Groups?[site], terms, heldOutMin);

    /// <summary>Returns the sites' trainers for the rows outside a fold.</summary>
    public TrainedSites Without(int fold, params TrainedFolds[] sites) =>
        new(Spec, [.. sites.Select(site => site.Without(fold))], Examples.LocalTest, secrets: null, part: null)
        {
            Groups = [.. sites.Select(site => site.GroupsWithout(fold))],
        };
}
