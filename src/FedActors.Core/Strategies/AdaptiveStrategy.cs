namespace FedActors.Core.Strategies;

/// <summary>
/// The server treats the mean update as a pseudo-gradient and uses a separate learning rate for each parameter: m = beta_1 m +
/// (1 - beta_1) delta, w(t+1) = w(t) + eta_g m / (sqrt(v) + tau). The three subclasses differ in how v is updated from delta^2.
/// </summary>
/// <remarks>
/// S. Reddi, Z. Charles, M. Zaheer, Z. Garrett, K. Rush, J. Konečný, S. Kumar, H. B. McMahan, "Adaptive federated
/// optimization", ICLR 2021, Algorithm 2. As in the paper, v starts at tau^2 and there is no bias correction; some other
/// implementations differ.
/// </remarks>
internal abstract class AdaptiveStrategy : Strategy
{
    private readonly double _serverRate, _beta1, _tau;

    private protected AdaptiveStrategy(IStrategySettings settings, double serverRate, double beta1)
    {
        _serverRate = settings.ServerRate(serverRate);
        _beta1 = settings.Number("beta1", beta1, 0, 0.9999, "Momentum of the server's steps.");
        _tau = settings.Number("tau", 1e-3, 1e-9, 1, "A constant added to the denominator of the server's step, like epsilon "
            + "in Adam. Smaller values are more adaptive but less stable.");
        ServerVectors = [("first-moment", 0), ("second-moment", (float)(_tau * _tau))];
    }

    public override IReadOnlyList<(string Name, float Initial)> ServerVectors { get; }

    public override void Step(in ServerSlice slice)
    {
        Span<float> m = slice.OwnVector(0), v = slice.OwnVector(1);
        Accumulate(slice.Aggregate, v);
        double rate = _serverRate * slice.Round.RateFactor;
        for (int i = 0; i < m.Length; i++)
        {
            double mean = (_beta1 * m[i]) + ((1 - _beta1) * slice.Aggregate[i]);
            m[i] = (float)mean;
            slice.Next[i] = (float)(slice.Current[i] + (rate * mean / (Math.Sqrt(v[i]) + _tau)));
        }
    }

    /// <summary>Updates the second-moment estimate v from the element-wise square of this round's aggregate.</summary>
    private protected abstract void Accumulate(ReadOnlySpan<double> delta, Span<float> v);
}

/// <summary>
/// Server-side Adagrad: v = v + delta^2, so learning rates can only decrease. See <see cref="AdaptiveStrategy"/>.
/// </summary>
/// <param name="settings">
/// The strategy's settings: <c>beta1</c> (0 in the paper) and <c>tau</c> (smaller values make the learning rates more
/// adaptive).
/// </param>
internal sealed class FedAdagrad(IStrategySettings settings) : AdaptiveStrategy(settings, serverRate: 0.1, beta1: 0)
{
    public override string Name => "fedadagrad";

    private protected override void Accumulate(ReadOnlySpan<double> delta, Span<float> v)
    {
        for (int i = 0; i < v.Length; i++)
        {
            v[i] = (float)(v[i] + (delta[i] * delta[i]));
        }
    }
}

/// <summary>Server-side Adam: v = beta_2 v + (1 - beta_2) delta^2. See <see cref="AdaptiveStrategy"/>.</summary>
internal sealed class FedAdam(IStrategySettings settings) : AdaptiveStrategy(settings, serverRate: 0.01, beta1: 0.9)
{
    private readonly double _beta2 = settings.Number("beta2", 0.99, 0, 0.99999, "The decay rate of the moving average of "
        + "squared updates. Higher values give earlier rounds more weight.");

    public override string Name => "fedadam";

    private protected override void Accumulate(ReadOnlySpan<double> delta, Span<float> v)
    {
        for (int i = 0; i < v.Length; i++)
        {
            v[i] = (float)((_beta2 * v[i]) + ((1 - _beta2) * delta[i] * delta[i]));
        }
    }
}

/// <summary>
/// Server-side Yogi: v = v - (1 - beta_2) delta^2 sign(v - delta^2), so the effect of large steps decays more slowly than with
/// Adam. See <see cref="AdaptiveStrategy"/>.
/// </summary>
internal sealed class FedYogi(IStrategySettings settings) : AdaptiveStrategy(settings, serverRate: 0.01, beta1: 0.9)
{
    private readonly double _beta2 = settings.Number("beta2", 0.99, 0, 0.99999, "The decay rate of the moving average of "
        + "squared updates. Higher values give earlier rounds more weight.");

    public override string Name => "fedyogi";

    private protected override void Accumulate(ReadOnlySpan<double> delta, Span<float> v)
    {
        for (int i = 0; i < v.Length; i++)
        {
            double square = delta[i] * delta[i];
            v[i] = (float)(v[i] - ((1 - _beta2) * square * Math.Sign(v[i] - square)));
        }
    }
}
