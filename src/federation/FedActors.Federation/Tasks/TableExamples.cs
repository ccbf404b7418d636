namespace FedActors.Federation.Tasks;

/// <summary>
/// The examples of a task that trains on a table, kept so that cross-validation can retrain with each fold held out.
/// </summary>
internal sealed record TableExamples(ModelSpec Spec, SiteExamples Examples)
{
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
