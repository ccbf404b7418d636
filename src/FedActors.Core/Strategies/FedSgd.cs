namespace FedActors.Core.Strategies;

/// <summary>
/// theta(t+1) = theta(t) - eta sum_i d_i, where d_i is the gradient of site i. Sites send gradients instead of training.
/// </summary>
/// <remarks>
/// With <see cref="FedSgdReduction.Sum"/>, the gradients are added. For example, with two sites, eta = 0.01 and gradients of
/// 0.1, theta falls by 0.002. With <see cref="FedSgdReduction.Mean"/>, the gradients are averaged, weighted by example count,
/// as in McMahan et al., AISTATS 2017, section 2. That equals FedAvg with one full-batch step per site, up to rounding: the
/// float32 gradients are summed in a different order, and computing the local step and its difference from the global model
/// adds five rounding errors. The tests bound this error.
/// </remarks>
internal sealed class FedSgd(double learningRate, FedSgdReduction reduction) : Strategy
{
    public override string Name => reduction == FedSgdReduction.Sum ? "fedsgd-sum" : "fedsgd-mean";

    public override long WeightOf(long examples) => reduction == FedSgdReduction.Sum ? 1 : examples;

    public override double DivisorOf(long totalWeight) => reduction == FedSgdReduction.Sum ? 1 : totalWeight;

    public override void Step(in ServerSlice slice) => ServerStep.Apply(slice, -learningRate);
}

/// <summary>How FedSGD combines the sites' gradients.</summary>
internal enum FedSgdReduction
{
    Sum,
    Mean,
}
