namespace FedActors.Core.Strategies;

/// <summary>w(t+1) = w(t) + eta_g sum_k (n_k / n) (w_k - w(t)): the mean of the client models, weighted by examples.</summary>
/// <remarks>
/// B. McMahan, E. Moore, D. Ramage, S. Hampson, B. Agüera y Arcas, "Communication-efficient learning of deep networks from decentralized
/// data", AISTATS 2017, Algorithm 1. n is the sum over the clients whose updates were accepted. With a server learning rate eta_g of 1
/// this is the paper's rule; other values are the generalised form of Reddi et al. 2021 with plain SGD at the server.
/// </remarks>
/// <param name="serverLearningRate">The server's learning rate eta_g, which must be positive; 1 in the paper.</param>
internal sealed class FedAvg(double serverLearningRate = 1) : AveragingStrategy(serverLearningRate)
{
    public override string Name => "fedavg";
}
