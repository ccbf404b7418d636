namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>The settings of a private model's training. They follow by rule from a noisy count, so they cost no budget.</summary>
/// <param name="Rate">Adam's learning rate.</param>
internal sealed record DescentRecipe(bool HasHiddenLayers, int Steps, double Rate)
{
    // Below this signal, hidden layers add more noise than they gain.
    private const double NetworkSignalMin = 800;

    /// <summary>The clearer the signal is, the further the parameters may move, and the more steps they take.</summary>
    /// <param name="signal">
    /// The number of people who train, in deviations of the noise of a count that gets the whole budget.
    /// </param>
    /// <param name="hasHiddenLayers">Null to choose.</param>
    public static DescentRecipe Choose(double signal, bool? hasHiddenLayers)
    {
        bool isNetwork = hasHiddenLayers ?? signal >= NetworkSignalMin;
        int steps = (int)Math.Clamp(100 * Math.Pow(signal / 1500, 0.4), 50, 200);

        // Noise moves a parameter by about the rate times the root of the steps.
        double drift = Math.Min(0.6, 0.15 * Math.Pow(signal / 300, signal < 300 ? 0.7 : 0.35));
        return new DescentRecipe(isNetwork, steps, drift * (isNetwork ? 0.85 : 2) / Math.Sqrt(steps));
    }
}
