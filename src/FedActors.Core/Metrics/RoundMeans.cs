namespace FedActors.Core.Metrics;

/// <summary>
/// Averages the sites' losses and accuracies. Means are computed in the given order, so they are reproducible bit for bit.
/// </summary>
internal static class RoundMeans
{
    public static RoundMetrics Of(IEnumerable<UpdateNote> notes, CloseResult result)
    {
        double lossTotal = 0, examples = 0, localLoss = 0, localAccuracy = 0, measured = 0, scored = 0;
        List<double> localLosses = [];
        foreach (UpdateNote note in notes)
        {
            lossTotal += (note.TrainLoss ?? 0) * note.Examples;
            examples += note.TrainLoss is null ? 0 : note.Examples;
            localLoss += (note.GlobalLoss ?? 0) * note.Examples;
            measured += note.GlobalLoss is null ? 0 : note.Examples;
            localLosses.AddRange(note.GlobalLoss is { } loss ? [loss] : []);
            localAccuracy += (note.GlobalAccuracy ?? 0) * note.Examples;
            scored += note.GlobalAccuracy is null ? 0 : note.Examples;
        }

        return new RoundMetrics(
            examples == 0 ? null : lossTotal / examples,
            measured == 0 ? null : localLoss / measured,
            scored == 0 ? null : localAccuracy / scored,
            result.Evaluation?.MeasuredLoss,
            result.Evaluation?.Accuracy,
            result.UpdateNorm,
            localLosses.Count == 0 ? null : UpperMedian(localLosses));
    }

    private static double UpperMedian(List<double> values)
    {
        values.Sort();
        return values[values.Count / 2];
    }
}
