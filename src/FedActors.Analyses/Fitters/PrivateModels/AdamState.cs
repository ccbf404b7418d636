using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>The moments of Adam (D. Kingma and J. Ba, ICLR 2015), and the mean of the later steps' parameters.</summary>
internal sealed record AdamState(
    [property: JsonConverter(typeof(PackedFloats))] float[] First,
    [property: JsonConverter(typeof(PackedFloats))] float[] Second,
    [property: JsonConverter(typeof(PackedFloats))] float[] Mean)
{
    private const double FirstDecay = 0.9, SecondDecay = 0.99;

    public static AdamState Start(float[] parameters) =>
        new(new float[parameters.Length], new float[parameters.Length], parameters);

    /// <summary>Takes a step, counted from 1.</summary>
    /// <param name="averaged">The inverse of the step's part in the mean.</param>
    public (AdamState State, float[] Parameters) Step(float[] parameters, double[] gradient, int step, double rate, float averaged)
    {
        (var next, var moved) = (Start(new float[parameters.Length]), new float[parameters.Length]);
        (double firstBias, double secondBias) = (1 - Math.Pow(FirstDecay, step), 1 - Math.Pow(SecondDecay, step));
        for (int i = 0; i < parameters.Length; i++)
        {
            next.First[i] = (float)double.Lerp(gradient[i], First[i], FirstDecay);
            next.Second[i] = (float)double.Lerp(gradient[i] * gradient[i], Second[i], SecondDecay);
            moved[i] = (float)(parameters[i] - (rate * next.First[i] / firstBias / Math.Sqrt(
                1e-20 + (next.Second[i] / secondBias))));
            next.Mean[i] = Mean[i] + ((moved[i] - Mean[i]) / averaged);
        }

        return (next, moved);
    }
}
