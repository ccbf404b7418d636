namespace FedActors.Learning.Training;

internal static class ClassWeighting
{
    /// <summary>
    /// Returns null if the class weights can be applied to the examples; otherwise, the reason why they cannot, without a final
    /// full stop.
    /// </summary>
    public static string? FlawOf(ClassWeights weights, ExampleSet examples, LocalTraining local) =>
        weights.Flaw() is { } flaw ? $"training.class-weights: {flaw}"
        : !examples.IsClassification ? "training.class-weights is set, but this site's examples have regression targets, not "
            + "classes. Remove the setting"
        : weights.IsBalanced && local.ExamplePrivacy is not null
            ? "training.class-weights = balanced depends on the class counts, which example privacy hides. Specify a weight "
                + "for each class, or remove the setting"
        : !weights.IsBalanced && weights.Numbers.Count != examples.ClassCount
            ? $"training.class-weights has {weights.Numbers.Count} weights, but there are {examples.ClassCount} classes. "
                + "Specify one weight per class"
        : null;

    /// <summary>
    /// Returns the weight of each class. Balanced weights average 1 over the examples, but are capped so that one example
    /// cannot outweigh its whole batch.
    /// </summary>
    public static float[] Of(ClassWeights weights, ExampleSet examples, LocalTraining local)
    {
        double[] numbers = weights.IsBalanced ? Balanced(examples) : [.. weights.Numbers];

        // Cap the class weights, because one step on a heavily weighted example could undo all other training. With
        // example-level privacy the cap is 1, because a larger weight would only cause more clipping.
        double most = local.ExamplePrivacy is not null ? 1 : weights.IsBalanced && local.BatchSize > 0 ? local.BatchSize : double.MaxValue;
        double factor = Math.Min(1, most / numbers.Max());
        return [.. numbers.Select(weight => (float)(weight * factor))];
    }

    private static double[] Balanced(ExampleSet examples)
    {
        var counts = new int[examples.ClassCount];
        foreach (int label in examples.Labels)
        {
            counts[label]++;
        }

        double each = (double)examples.Count / counts.Count(count => count > 0);
        return [.. counts.Select(count => count == 0 ? 0 : each / count)];
    }
}
