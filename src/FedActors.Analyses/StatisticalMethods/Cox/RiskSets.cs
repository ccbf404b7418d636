using System.Numerics.Tensors;
using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// The event times of all strata, in order. A row belongs to the last event time of its stratum at which it is at risk.
/// </summary>
/// <param name="Strata">For each event time, its stratum.</param>
/// <param name="Events">The number of events at each event time.</param>
internal sealed record RiskSets(int[] Strata, long[] Events)
{
    // The minimum risk-set weight that can be summed across sites without losing precision.
    private const double SharedWeightMin = 1e-40;

    /// <summary>Computes the part of the partial likelihood that depends only on sums by event time.</summary>
    /// <param name="isShared">Whether the sums are totals over all sites.</param>
    /// <param name="means">Receives the means of the risk sets; null if they are not needed.</param>
    public Hazards Sweep(RiskSums sums, int terms, bool isEfron, bool isShared, RiskMeans? means = null)
    {
        int width = terms + 1;
        double[] cumulative = new double[Events.Length], ofTies = new double[Events.Length], atRisk = new double[width];
        double[] mean = new double[width], tiedMean = new double[width];
        var products = new OuterProducts(terms);
        double logLikelihood = sums.EventPredictor;
        for (int time = Events.Length - 1; time >= 0; time--)
        {
            if (time + 1 < Events.Length && Strata[time] != Strata[time + 1])
            {
                Array.Clear(atRisk);
            }

            TensorPrimitives.Add(atRisk, sums.Leaving.AsSpan(time * width, width), atRisk);
            TensorPrimitives.Divide(atRisk, atRisk[0], mean);
            TensorPrimitives.Divide(sums.Failing.AsSpan(time * width, width), atRisk[0], tiedMean);

            // Efron's method removes the fraction k/d of the d tied rows from the risk set of the kth tied event.
            double squares = 0, cross = 0, tiedSquares = 0;
            for (long tie = 0; tie < Events[time]; tie++)
            {
                double share = isEfron ? (double)tie / Events[time] : 0, inverse = 1 / (1 - (share * tiedMean[0]));
                logLikelihood -= isShared && atRisk[0] < SharedWeightMin ? double.NaN : Math.Log(atRisk[0] / inverse);
                cumulative[time] += inverse / atRisk[0];
                ofTies[time] += share * inverse / atRisk[0];
                squares += inverse * inverse;
                cross += share * inverse * inverse;
                tiedSquares += share * share * inverse * inverse;
            }

            for (int term = 0; means is not null && term < terms; term++)
            {
                (double all, double tied) = (mean[term + 1], tiedMean[term + 1]);
                means.AtEvent(time)[term] = ((all * cumulative[time]) - (tied * ofTies[time])) * atRisk[0] / Events[time];
                means.Cumulative(time)[term] = ((all * squares) - (tied * cross)) / atRisk[0];
                means.OfTies(time)[term] = ((all * cross) - (tied * tiedSquares)) / atRisk[0];
            }

            // For d tied events, the sum of the d outer products of the risk-set means reduces to two outer products.
            TensorPrimitives.MultiplyAdd(tiedMean, -cross / squares, mean, mean);
            products.Add(mean.AsSpan(1), squares);
            products.Add(tiedMean.AsSpan(1), tiedSquares - (cross * cross / squares));
        }

        for (int time = 1; time < Events.Length; time++)
        {
            cumulative[time] += Strata[time] == Strata[time - 1] ? cumulative[time - 1] : 0;
            if (means is not null && Strata[time] == Strata[time - 1])
            {
                TensorPrimitives.Add(means.Cumulative(time), means.Cumulative(time - 1), means.Cumulative(time));
            }
        }

        return new Hazards(logLikelihood, cumulative, ofTies, products.Packed());
    }
}

/// <summary>For each event time, the sum of the weights exp(xb), followed by the weighted sum of each term.</summary>
/// <param name="Leaving">For each event time, the sums over the rows that leave the risk set after that time.</param>
/// <param name="Failing">
/// For each event time, the sums over the rows that have an event at that time. Used only to correct for ties.
/// </param>
/// <param name="EventPredictor">The sum of xb over all events.</param>
internal sealed record RiskSums(double[] Leaving, double[] Failing, double EventPredictor);

/// <summary>
/// The baseline hazard at given coefficients, from which each row's contribution to the score and information can be computed
/// independently.
/// </summary>
/// <param name="Cumulative">The cumulative hazard at each event time.</param>
/// <param name="OfTies">
/// For each event time, the amount that Efron's method subtracts from the cumulative hazard of the rows with an event at that
/// time.
/// </param>
/// <param name="MeanProducts">The outer products of the risk sets' means, summed over the events.</param>
internal sealed record Hazards(double LogLikelihood, double[] Cumulative, double[] OfTies, double[] MeanProducts);
