namespace FedActors.Core.Strategies;

/// <summary>
/// Server momentum: v = beta v + delta, w(t+1) = w(t) + eta_g v. It smooths the differences between non-IID cohorts.
/// </summary>
/// <remarks>
/// T.-M. H. Hsu, H. Qi, M. Brown, "Measuring the effects of non-identical data distribution for federated visual
/// classification", 2019, section 3.3. The paper uses Nesterov's form, w(t+1) = w(t) + eta_g (delta + beta v); other
/// implementations of FedAvgM use heavy-ball momentum.
/// </remarks>
/// <param name="settings">The strategy's settings: the momentum <c>beta</c>, in [0, 1), and the <c>nesterov</c> flag.</param>
internal sealed class FedAvgM(IStrategySettings settings) : Strategy
{
    private readonly double _serverRate = settings.ServerRate(1);
    private readonly double _beta = settings.Number("beta", 0.9, 0, 0.9999,
        "The server's momentum. Higher values reduce the variation between rounds on non-IID data, but overshoot more easily. "
        + "A step can reach 1 / (1 - beta) times the mean update (ten times at 0.9), so set server-learning-rate to between "
        + "0.1 and 0.3.");
    private readonly bool _isNesterov = settings.Flag("nesterov", false, "Uses Nesterov momentum, as in the FedAvgM paper.");

    public override string Name => "fedavgm";

    public override IReadOnlyList<(string Name, float Initial)> ServerVectors { get; } = [("momentum", 0)];

    public override void Step(in ServerSlice slice)
    {
        Span<float> v = slice.OwnVector(0);
        double rate = _serverRate * slice.Round.RateFactor;
        for (int i = 0; i < v.Length; i++)
        {
            double delta = slice.Aggregate[i], velocity = (_beta * v[i]) + delta;
            v[i] = (float)velocity;
            slice.Next[i] = (float)(slice.Current[i] + (rate * (_isNesterov ? delta + (_beta * velocity) : velocity)));
        }
    }
}
