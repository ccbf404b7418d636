using FedActors.Core.Clients;
using FedActors.Core.Strategies;

namespace My.Strategies;

/// <summary>Sites train as usual. The server applies a share of their mean update, and damps large values.</summary>
[StrategyName("damped")]
public sealed class Damped(IStrategySettings settings) : Strategy
{
    private readonly double _share = settings.Number("share", fallback: 0.5, min: 0, max: 1);

    public override string Name => "damped";

    // The site's half. This is the default.
    public override TrainingOutcome Train(CentreWork work) => work.Train();

    // The server's half, called for one slice of the model at a time.
    public override void Step(in ServerSlice slice)
    {
        double share = _share * slice.Round.RateFactor; // strategy.schedule lowers it from round to round
        for (int i = 0; i < slice.Next.Length; i++)
        {
            double mean = slice.Aggregate[i];
            slice.Next[i] = (float)(slice.Current[i] + (share * mean / (1 + Math.Abs(mean))));
        }
    }
}
