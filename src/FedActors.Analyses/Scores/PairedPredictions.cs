namespace FedActors.Analyses.Scores;

/// <summary>The predictions of a new and an earlier model for the same rows of one site.</summary>
/// <param name="Classes">0 for a numeric label.</param>
/// <param name="New">For each row, the predicted number, or the probability of every class.</param>
internal sealed record PairedPredictions(int Classes, double[] Outcomes, double[][] New, double[][] Earlier, People People)
{
    // A model that does not know a class, or that is wrongly certain, must not let one row decide.
    private const double ProbabilityMin = 1e-4;

    public static PairedPredictions Pair(HeldOut newer, HeldOut earlier, People people)
    {
        int classes = newer.Target.Kind == PredictionKind.Mean ? 0 : Math.Max(2, newer.Target.Classes);
        double[] Read(HeldOut model, int row) =>
            classes == 0 ? [model.Values[row]] : [.. Enumerable.Range(0, classes).Select(label => model.Probability(row, label))];
        double[][] ReadAll(HeldOut model) => [.. Enumerable.Range(0, model.Rows).Select(row => Read(model, row))];
        return new(classes, newer.Outcomes, ReadAll(newer), ReadAll(earlier), people);
    }

    public static string NameLoss(int classes) => classes == 0 ? "mean squared error" : "log loss";

    public PairedLosses SumLosses() => PairedLosses.Sum(ListLosses(New), ListLosses(Earlier), People);

    /// <summary>Returns the loss of each row.</summary>
    public double[] ListLosses(IEnumerable<double[]> predictions) => [.. predictions.Zip(Outcomes, MeasureLoss)];

    /// <summary>Returns the prediction for a row that would have no loss.</summary>
    public double[] CodeOutcome(int row) =>
        Classes == 0 ? [Outcomes[row]] : [.. Enumerable.Range(0, Classes).Select(label => IndicateClass(row, label))];

    private double IndicateClass(int row, int label) => Outcomes[row] == label ? 1 : 0;

    private double MeasureLoss(double[] prediction, double outcome) =>
        Classes == 0 ? Math.Pow(prediction[0] - outcome, 2) : -Math.Log(Math.Max(ProbabilityMin, prediction[(int)outcome]));
}
