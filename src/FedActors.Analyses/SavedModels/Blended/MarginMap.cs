namespace FedActors.Analyses.SavedModels.Blended;

/// <summary>A matrix that turns a row's margins into other margins.</summary>
/// <param name="Factors">For each input, its factor in each output.</param>
internal sealed record MarginMap(int Inputs, int Outputs, double[] Factors)
{
    public double this[int input, int output] => Factors[(input * Outputs) + output];

    public static MarginMap Create(int inputs, int outputs, Func<int, int, double> factor) =>
        new(inputs, outputs, [.. Enumerable.Range(0, inputs * outputs).Select(at => factor(at / outputs, at % outputs))]);

    /// <summary>Gives each of some classes its logit minus their mean logit. Models are blended in this form.</summary>
    /// <param name="classes">Empty for a number, whose margin stays as it is.</param>
    public static MarginMap Centre(int margins, int[] classes) => (margins, classes) switch
    {
        (_, []) => new(1, 1, [1]),
        (1, _) => new(1, 2, [-0.5, 0.5]),
        _ => Create(margins, classes.Length, (margin, at) =>
            (classes[at] == margin ? 1 : 0) - (classes.Contains(margin) ? 1.0 / classes.Length : 0)),
    };

    /// <summary>Turns the result of <see cref="Centre"/> into margins again. The other classes get 0.</summary>
    public static MarginMap Restore(int margins, int[] classes) => (margins, classes) switch
    {
        (_, []) => new(1, 1, [1]),
        (1, _) => new(2, 1, [-1, 1]),
        _ => Create(classes.Length, margins, (at, margin) => classes[at] == margin ? 1 : 0),
    };

    public MarginMap Append(MarginMap next) => new(Inputs, next.Outputs, next.Apply(Factors));

    /// <param name="margins">Row by row.</param>
    public double[] Apply(double[] margins)
    {
        var mapped = new double[margins.Length / Inputs * Outputs];
        for (int at = 0; at < margins.Length; at++)
        {
            (int row, int input) = Math.DivRem(at, Inputs);
            for (int output = 0; output < Outputs; output++)
            {
                mapped[(row * Outputs) + output] += margins[at] * this[input, output];
            }
        }

        return mapped;
    }
}
