namespace FedActors.Federation.Tasks;

/// <summary>The examples of a task on a table, so that it can be trained again without a fold.</summary>
internal sealed record TableExamples(ModelSpec Spec, SiteExamples Examples)
{
    /// <inheritdoc cref="TrainedFolds(ModelSpec, ExampleSet, int[], FoldTerms, int)"/>
    public TrainedFolds FoldsOf(int site, FoldTerms terms, int heldOutMin = 1) =>
        new(Spec, Examples.Train[site], Examples.Groups?[site], terms, heldOutMin);
}
