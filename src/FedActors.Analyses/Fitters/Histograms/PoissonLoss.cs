namespace FedActors.Analyses.Fitters.Histograms;

internal static class PoissonLoss
{
    /// <summary>Returns twice the log likelihood that a positive prediction loses against the true amount.</summary>
    public static double Deviance(double prediction, double truth) =>
        2 * (prediction - truth + (truth > 0 ? truth * Math.Log(truth / prediction) : 0));
}
