namespace FedActors.Core.Metrics;

/// <summary>How long a run's remaining rounds take at their recent pace.</summary>
/// <param name="MayEndEarly">Whether the run ends by itself when the model stops improving.</param>
internal sealed record TimeLeft(double Seconds, bool MayEndEarly)
{
    public override string ToString() =>
        $"about {Figures.Seconds(Seconds)} left{(MayEndEarly ? ", unless the model stops improving" : "")}";
}
