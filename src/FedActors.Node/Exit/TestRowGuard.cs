namespace FedActors.Node.Exit;

/// <summary>Gives no measure for <c>run.best-by</c> if it would rest on too few test rows, in all or of one class.</summary>
internal sealed class TestRowGuard(IEvaluator tests, int cellMin) : IEvaluator
{
    public Evaluation Evaluate(ReadOnlyMemory<float> model) =>
        tests.Evaluate(model) is var found && found.Examples >= cellMin ? found : new Evaluation(found.Examples, double.NaN, null);

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => tests.Score(model) is { } counts && counts.Examples >= cellMin
        && !Enumerable.Range(0, counts.Classes).Any(truth => SmallCells.IsSmall(counts.Sums.Slice(truth * counts.Classes, counts.Classes).ToArray().Sum(), cellMin))
        ? counts : null;
}
